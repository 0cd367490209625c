version: 1
name: mirror
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - changed: {key: [sku]}
  - filter: {field: qty, is: not_equal, value: 0}
targets:
  - name: table
    connection: db
    sql: {driver: sqlite, table: mirrored, mode: mirror, key: [sku]}
    fields:
      - {to: sku, value: sku, type: integer}
      - {to: qty, value: qty, type: integer}
