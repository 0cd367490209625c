version: 1
name: mirror
source:
  job: {}
  request: {connection: api, path: /stock.csv}
  format: csv
targets:
  - name: table
    connection: db
    sql: {driver: sqlite, table: mirrored, mode: mirror, key: [sku]}
    fields:
      - {to: sku, value: sku, type: integer}
      - {to: qty, value: qty, type: integer}
