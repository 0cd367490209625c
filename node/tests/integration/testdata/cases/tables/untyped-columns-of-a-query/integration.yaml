version: 1
name: prices
source:
  job: {}
  query: {connection: source, sql: SELECT * FROM items}
  decimal: comma
  date_format: dd.MM.yyyy
targets:
  - name: prices
    connection: db
    sql: {driver: postgres, table: prices, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: price, value: price}
      - {to: due, value: due}
      - {to: seen, value: seen}
      - {to: opens, value: opens}
