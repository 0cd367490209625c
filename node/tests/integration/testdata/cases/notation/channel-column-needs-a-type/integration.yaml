version: 1
name: stock
source:
  channel: {transport: sql, connection: source, sql: {mode: position, table: levels}}
  decimal: comma
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: qty, value: qty, type: decimal}
