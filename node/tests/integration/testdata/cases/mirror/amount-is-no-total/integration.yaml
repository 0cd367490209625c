version: 1
name: mirror
source:
  channel: {transport: file, connection: inbox}
  format: json
  records: lines[]
targets:
  - name: table
    connection: db
    sql: {driver: sqlite, table: mirrored, mode: mirror, key: [sku], max_removed: 100}
    fields:
      - {to: sku, value: sku, type: integer}
