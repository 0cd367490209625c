version: 1
name: join
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - name: stock
    lookup:
      file: {connection: out, name: stock.txt, format: csv, match: {Article: sku}, max_wait: 0s}
      on_missing: empty
      unmatched: add
  - {name: key, compute: {op: first, args: [sku, $stock.Article]}}
  - changed: {key: [$key]}
targets:
  - name: stock
    connection: db
    sql: {driver: sqlite, table: stock, mode: mirror, key: [sku], max_removed: 50}
    fields: [{to: sku, value: $key}, {to: qty, value: $stock.Qty, type: integer}]
