version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: items
    connection: db
    sql: {driver: postgres, table: items, mode: upsert, key: [shop, sku]}
    fields:
      - {to: shop, value: 1, type: integer}
      - {to: sku, value: sku}
      - {to: state, value: state}
      - {to: price, value: price, type: decimal}
      - {to: seen, value: seen, type: date}
