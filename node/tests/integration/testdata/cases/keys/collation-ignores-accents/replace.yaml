version: 1
name: people
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - group: {by: [shop, name]}
targets:
  - name: people
    connection: db
    each: $rows[]
    sql: {driver: mysql, table: people, mode: replace, key: [shop, name]}
    fields: [{to: shop, value: shop}, {to: name, value: name}, {to: n, value: n, type: integer}]
