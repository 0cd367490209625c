version: 1
name: boxes
source:
  channel: {transport: file, connection: inbox}
  format: json
  fields: [{path: "boxes[].content.lines[].note", optional: true}]
steps:
  - {name: label, each: "boxes[].content.lines[]", compute: {op: upper, args: [{from: "boxes[].content.lines[].note"}]}}
  - {name: sorted, list: {from: "boxes[]", sort: [{field: "boxes[].number", type: integer}]}}
targets:
  - name: lines
    connection: db
    each: "$sorted[].content.lines[]"
    sql: {driver: postgres, table: notes, mode: upsert, key: sku}
    fields:
      - {to: sku, value: "$sorted[].content.lines[].sku"}
      - {to: label, value: "$sorted[].content.lines[].$label"}
