version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: stock
    connection: db
    sql: {driver: mysql, table: stock, mode: upsert, key: [sku, qty]}
    fields:
      - {to: sku, value: sku}
      - {to: qty, value: qty, type: integer}
