version: 1
name: prices
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: current
    connection: db
    sql: {driver: postgres, table: prices, mode: update, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: net price, value: price}
  - name: history
    connection: db
    sql: {driver: postgres, table: history, mode: insert}
    fields:
      - {to: weight, value: weight}
