version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
  fields: [id, {path: a, optional: true}, {path: b, optional: true}]
targets:
  - name: shop
    connection: api
    http: {method: PATCH, path: /items}
    fields:
      - {to: json.id, value: id}
      - {to: json.a, value: {op: upper, args: [a]}}
      - {to: json.b, value: {op: upper, args: [b]}}
