version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
steps:
  - group: {by: [order]}
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /orders}
    fields:
      - {to: json.order, value: order}
      - {to: json.tags, value: {op: join, each: "tags[]", args: [{constant: "+"}, "tags[]"]}}
      - {to: json.note, value: note}
