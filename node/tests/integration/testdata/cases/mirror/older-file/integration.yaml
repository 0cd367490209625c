version: 1
name: mirror
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: table
    connection: db
    sql: {driver: sqlite, table: mirrored, mode: mirror, key: [sku]}
    fields:
      - {to: sku, value: sku, type: integer}
      - {to: qty, value: qty, type: integer}
