version: 1
name: orders
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
steps:
  - changed: {key: id}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /lines}
    each: lines[]
    fields:
      - {to: json.qty, value: "lines[].qty", type: integer}
      - {to: json.label, value: head.label, exact: true}
