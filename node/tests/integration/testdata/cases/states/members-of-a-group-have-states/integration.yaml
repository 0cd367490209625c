version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
  fields: [id, {path: a, optional: true}]
steps:
  - {name: big, compute: {op: upper, args: [a]}}
  - group: {by: [id]}
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /orders}
    fields:
      - {to: json.id, value: id}
      - {to: 'json.lines[].a', value: '$rows[].$big', on_empty: text}
