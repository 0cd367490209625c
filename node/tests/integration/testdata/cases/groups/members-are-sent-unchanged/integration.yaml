version: 1
name: orders
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - group: {by: order}
targets:
  - name: orders
    connection: out
    file: {name: orders.jsonl, format: jsonl}
    unchanged: true
    each: $rows[]
