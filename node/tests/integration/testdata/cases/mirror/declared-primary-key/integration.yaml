version: 1
name: articles
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: articles
    connection: db
    sql: {driver: postgres, table: articles, mode: mirror, key: sku, create: true}
    fields:
      - {to: sku, value: sku, type: integer, declared: integer primary key}
      - {to: qty, value: qty, type: integer}
