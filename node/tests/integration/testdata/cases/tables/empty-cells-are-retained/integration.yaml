version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: table
    connection: db
    sql: {driver: sqlite, table: stock, mode: upsert, on_empty: retain, key: [sku]}
    fields:
      - {to: sku, value: sku, type: integer}
      - {to: qty, value: qty, type: integer}
