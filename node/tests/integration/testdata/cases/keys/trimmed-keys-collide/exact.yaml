version: 1
name: example
source:
  job: {}
  query: {connection: source, sql: "SELECT sku, qty FROM stock ORDER BY qty"}
targets:
  - name: stock
    connection: db
    sql: {driver: sqlite, table: stock, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku, exact: true}
      - {to: qty, value: qty, type: integer}
