version: 1
name: prices
source:
  channel: {transport: file, connection: inbox}
  format: csv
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
      - {to: note, value: note}
