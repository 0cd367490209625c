version: 1
name: articles
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - changed: {key: [sku]}
targets:
  - {name: before, connection: api, http: {method: POST, path: /before}, fields: [{to: json.sku, value: sku}]}
  - name: articles
    connection: db
    sql: {driver: postgres, table: articles, mode: mirror, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: ean, value: ean}
  - {name: after, connection: api, http: {method: POST, path: /after}, fields: [{to: json.sku, value: sku}]}
  - {name: list, connection: out, file: {name: 'list-{$meta.file}', format: csv, for: program}, fields: [{to: sku, value: sku}]}
  - {name: last, connection: api, http: {method: POST, path: /last}, fields: [{to: json.sku, value: sku}]}
