version: 1
name: prices
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: point
targets:
  - name: prices
    connection: db
    sql: {driver: postgres, table: prices, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: price, value: price, type: decimal}
      - {to: untyped, value: untyped}
      - {to: qty, value: qty}
      - {to: due, value: due, type: datetime}
      - {to: seen, value: seen, type: datetime}
      - {to: rounded, value: rounded, type: decimal, round: 2}
      - {to: loaded, value: $meta.time, type: datetime}
