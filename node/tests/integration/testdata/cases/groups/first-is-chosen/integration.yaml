version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: comma
  delimiter: ";"
steps:
  - group:
      by: [order]
      totals: [{name: depot, op: first, from: depot}, {name: fee, op: first, from: fee}]
targets:
  - name: orders
    connection: db
    sql: {driver: sqlite, table: orders, mode: upsert, key: id}
    fields:
      - {to: id, value: order}
      - {to: depot, value: $depot}
      - {to: fee, value: $fee, type: decimal}
