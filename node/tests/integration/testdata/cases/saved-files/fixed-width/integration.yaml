version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: fixed
  columns: sku:1-2,name:3-8,qty:9-12
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: name, value: name}
      - {to: qty, value: qty, type: integer}
