version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: comma
steps:
  - {name: code, compute: {expression: "record.sku.toUpperCase()"}}
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: mirror, key: sku}
    fields:
      - {to: sku, value: $code}
      - {to: qty, value: qty, type: decimal}
