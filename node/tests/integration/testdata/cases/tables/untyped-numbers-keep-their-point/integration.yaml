version: 1
name: prices
source:
  channel: {transport: file, connection: inbox}
  format: json
  decimal: comma
targets:
  - name: prices
    connection: db
    sql: {driver: postgres, table: prices, mode: mirror, key: sku, max_removed: 100}
    fields:
      - {to: sku, value: sku}
      - {to: price, value: price}
      - {to: note, value: price}
      - {to: fee, value: {constant: "2.375"}}
      - {to: total, value: {op: add, args: [qty, {constant: "0.125"}]}}
