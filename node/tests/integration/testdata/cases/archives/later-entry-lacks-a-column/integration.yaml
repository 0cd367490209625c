version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
  entries: '*.csv'
targets:
  - name: table
    connection: db
    sql: {driver: sqlite, table: stock, mode: upsert, key: [sku]}
    fields:
      - {to: sku, value: sku}
      - {to: qty, value: qty, type: integer}
