version: 1
name: mirror
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - changed: {key: [sku]}
  - {name: active, lookup: {table: {connection: db, driver: sqlite, table: active, match: {sku: sku}}, on_missing: skip}}
  - filter: {field: sku, is: not_equal, value: 2}
targets:
  - name: table
    connection: db
    sql: {driver: sqlite, table: mirrored, mode: mirror, key: [sku]}
    fields:
      - {to: sku, value: sku, type: integer}
      - {to: qty, value: qty, type: integer}
