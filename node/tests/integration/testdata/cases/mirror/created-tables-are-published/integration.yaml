version: 1
name: hosted
source:
  channel: {transport: file, connection: inbox}
  format: json
targets:
  - name: inserted
    connection: db
    sql: {driver: postgres, table: inserted, create: true, mode: insert}
    fields: [{to: sku, value: sku}, {to: qty, value: qty, type: integer}]
  - name: upserted
    connection: db
    sql: {driver: postgres, table: upserted, create: true, mode: upsert, key: sku}
    fields: [{to: sku, value: sku}, {to: qty, value: qty, type: integer}]
  - name: mirrored
    connection: db
    sql: {driver: postgres, table: mirrored, create: true, mode: mirror, key: sku}
    fields: [{to: sku, value: sku}, {to: qty, value: qty, type: integer}]
  - name: texts
    connection: db
    sql: {driver: postgres, table: texts, create: true, mode: mirror, key: sku}
    fields: [{to: sku, value: sku, declared: text}, {to: qty, value: qty, type: integer}]
  - name: replaced
    connection: db
    each: bins[]
    sql: {driver: postgres, table: replaced, create: true, mode: replace, key: sku}
    fields: [{to: sku, value: sku}, {to: qty, value: 'bins[].qty', type: integer}]
