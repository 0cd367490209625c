version: 1
name: patterns
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
targets:
  - name: api
    connection: api
    http: {method: POST, path: /r}
    fields: [{to: json.part, value: {op: extract, args: [text, pattern]}}]
