version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: json
targets:
  - name: stock
    connection: db
    sql: {driver: sqlite, table: stock, mode: upsert, key: [sku, bin]}
    fields:
      - {to: sku, value: {op: upper, args: [sku]}}
      - {to: bin, value: bin}
      - {to: qty, value: qty, type: integer}
