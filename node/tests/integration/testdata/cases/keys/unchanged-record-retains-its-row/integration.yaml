version: 1
name: people
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - changed: {key: [name, shop]}
targets:
  - name: people
    connection: db
    sql: {driver: mysql, table: people, mode: upsert, key: [shop, name]}
    fields: [{to: shop, value: shop}, {to: name, value: name}, {to: n, value: n, type: integer}]
