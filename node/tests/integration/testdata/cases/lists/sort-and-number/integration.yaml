version: 1
name: lists
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
  decimal: comma
  date_format: dd.MM.yyyy
steps:
  - name: sorted
    list:
      from: "lines[]"
      where: {field: "lines[].sku", is: not_equal, value: X}
      sort: [{field: "lines[].due", type: date}, {field: "lines[].price", type: decimal, descending: true}]
targets:
  - name: lines
    connection: db
    each: "$sorted[]"
    allow_empty: true
    sql: {driver: sqlite, table: lines_of, mode: replace, key: id}
    fields:
      - {to: id, value: id}
      - {to: place, value: "$sorted[].$index", type: integer}
      - {to: sku, value: "$sorted[].sku"}
      - {to: price, value: "$sorted[].price", type: decimal}
      - {to: total, value: {op: sum, args: ["$sorted[].price"]}, type: decimal}
