version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - name: weight
    lookup:
      table: {connection: source, driver: postgres, table: weights, match: {sku: sku}}
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: qty, value: {from: $weight.kg, read: comma}, type: decimal}
