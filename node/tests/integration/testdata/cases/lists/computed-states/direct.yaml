version: 1
name: boxes
source:
  channel: {transport: file, connection: inbox}
  format: json
  fields: [{path: "boxes[].note", optional: true}]
steps:
  - {name: label, each: "boxes[]", compute: {op: upper, args: [{from: "boxes[].note"}]}}
  - {name: sorted, list: {from: "boxes[]", sort: [{field: "boxes[].number", type: integer}]}}
targets:
  - name: lines
    connection: db
    each: "$sorted[]"
    sql: {driver: postgres, table: notes, mode: upsert, key: sku}
    fields:
      - {to: sku, value: "$sorted[].sku"}
      - {to: label, value: "$sorted[].$label"}
