version: 1
name: articles
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - changed: {key: [sku]}
targets:
  - name: articles
    connection: db
    sql: {driver: postgres, table: articles, mode: mirror, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: qty, value: qty, type: integer}
