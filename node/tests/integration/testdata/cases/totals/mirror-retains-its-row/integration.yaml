version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: comma
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: mirror, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: qty, value: qty, type: decimal}
