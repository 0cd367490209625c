version: 1
name: items
source:
  job: {}
  request: {connection: api, path: /items, records: 'items[]'}
targets:
  - name: items
    connection: db
    sql: {driver: sqlite, table: items, mode: mirror, key: sku}
    fields:
      - {to: sku, value: sku, type: integer}
