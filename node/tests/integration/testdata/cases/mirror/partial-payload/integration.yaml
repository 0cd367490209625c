version: 1
name: mirror
source:
  job: {}
  format: json
  records: items[]
targets:
  - name: table
    connection: db
    sql: {driver: sqlite, table: mirrored, mode: mirror, key: [sku], max_removed: 100}
    fields:
      - {to: sku, value: sku, type: integer}
