version: 1
name: articles
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - {name: found, lookup: {table: {connection: db, driver: mysql, table: names, match: {code: sku}}, on_missing: empty}}
targets:
  - name: articles
    connection: db
    sql: {driver: postgres, table: articles, mode: insert}
    fields:
      - {to: sku, value: sku}
      - {to: name, value: $found.name}
