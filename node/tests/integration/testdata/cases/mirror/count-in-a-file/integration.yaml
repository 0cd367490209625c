version: 1
name: items
source:
  channel: {transport: file, connection: inbox}
  format: json
  records: 'items[]'
targets:
  - name: items
    connection: db
    sql: {driver: sqlite, table: items, mode: mirror, key: sku}
    fields:
      - {to: sku, value: sku, type: integer}
