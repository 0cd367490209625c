version: 1
name: stock
source:
  channel: {transport: file, connection: inbox, nodes: one, attempts: 2, file: {pattern: "*.csv", settle: 0s, every: 500ms}}
  format: csv
  delimiter: ";"
  decimal: comma
keys: {sku: SKU}
targets:
  - name: table
    connection: warehouse
    sql: {driver: sqlite, table: stock, mode: insert}
    fields:
      - {to: sku, value: SKU}
      - {to: name, value: Name}
      - {to: price, value: Price, type: decimal}
  - name: api
    connection: erp
    http: {method: POST, path: /item}
    fields:
      - {to: json.no, value: SKU}
      - {to: json.name, value: Name}
      - {to: json.price, value: Price, type: decimal}
