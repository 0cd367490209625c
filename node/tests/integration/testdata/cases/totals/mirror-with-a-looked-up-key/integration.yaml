version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - name: article
    lookup: {table: {connection: db, driver: postgres, table: articles, match: {id: id}}}
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: mirror, key: sku}
    fields:
      - {to: sku, value: $article.sku}
      - {to: qty, value: qty, type: integer}
