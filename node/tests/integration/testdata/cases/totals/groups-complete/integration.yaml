version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
  entries: '*.csv'
steps:
  - group: {by: sku, totals: [{name: qty, op: sum, from: qty}]}
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: qty, value: $qty, type: decimal}
