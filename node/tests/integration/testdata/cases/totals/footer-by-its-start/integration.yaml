version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: fixed
  columns: kind:1-1,sku:2-5,qty:6-9
  footer: "9"
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: qty, value: qty, type: decimal}
