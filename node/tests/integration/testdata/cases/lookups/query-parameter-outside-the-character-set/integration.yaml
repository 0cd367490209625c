version: 1
name: articles
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - {name: found, lookup: {query: {connection: db, sql: 'SELECT name FROM names WHERE code = :sku OR name = :sku', params: {sku: sku}}, on_missing: empty}}
targets:
  - name: articles
    connection: db
    sql: {driver: postgres, table: articles, mode: insert}
    fields:
      - {to: sku, value: sku}
      - {to: name, value: $found.name}
