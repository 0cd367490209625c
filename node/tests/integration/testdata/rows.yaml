version: 1
name: rows
source:
  channel: {transport: http}
targets:
  - name: table
    connection: rows
    sql: {driver: sqlite, table: stock, mode: insert, create: true}
    fields:
      - {to: sku, value: sku}
