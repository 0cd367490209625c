version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: stock
    connection: db
    sql: {driver: sqlite, table: stock, mode: upsert, key: [sku], on_empty: retain}
    fields:
      - {to: sku, value: sku, type: integer}
      - {to: city, value: city}
      - {to: shelf, value: shelf}
