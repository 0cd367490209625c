version: 1
name: prices
source:
  channel: {transport: http}
steps:
  - changed: {key: sku}
targets:
  - name: price
    connection: db
    sql: {driver: sqlite, table: price, mode: upsert, key: sku}
    fields: [{to: sku, value: sku}, {to: cents, value: cents, type: integer}]
  - name: stored
    reply: {status: 201}
    fields: [{to: json.label, value: {expression: 'record.sku.toLowerCase().repeat(record.times ?? 1)'}}]
