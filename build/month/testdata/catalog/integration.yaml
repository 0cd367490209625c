version: 1
name: catalog
source:
  channel: {transport: file, connection: inbox, nodes: one, file: {pattern: "*.txt", settle: 0s, every: 500ms}}
  format: csv
  delimiter: ";"
targets:
  - name: table
    connection: warehouse
    sql: {driver: sqlite, table: catalog, mode: mirror, key: [sku]}
    fields:
      - {to: sku, value: SKU}
      - {to: name, value: Name}
