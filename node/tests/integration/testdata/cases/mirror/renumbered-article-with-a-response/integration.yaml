version: 1
name: articles
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - {name: shop, connection: api, http: {method: POST, path: /articles}, response: created, fields: [{to: json.sku, value: sku}]}
  - name: articles
    connection: db
    sql: {driver: postgres, table: articles, mode: mirror, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: ean, value: ean}
      - {to: remote, value: $created.id}
