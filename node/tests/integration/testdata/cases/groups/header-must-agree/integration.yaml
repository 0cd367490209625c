version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - group: {by: [order]}
targets:
  - name: orders
    connection: db
    sql: {driver: sqlite, table: orders, mode: upsert, key: id}
    fields:
      - {to: id, value: order}
      - {to: depot, value: depot}
      - {to: fee, value: fee, type: decimal}
