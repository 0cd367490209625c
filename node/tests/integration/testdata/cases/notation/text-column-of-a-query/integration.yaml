version: 1
name: stock
source:
  job: {}
  query: {connection: source, sql: 'SELECT sku, qty FROM levels ORDER BY sku'}
  decimal: comma
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: qty, value: qty, type: decimal}
