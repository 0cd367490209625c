version: 1
name: filter
source:
  channel: {transport: file, connection: inbox}
  format: csv
  fields: [{path: id, type: integer}, {path: status}]
steps:
  - filter: {field: status, is: equal, value: open}
targets:
  - name: orders
    connection: db
    sql: {driver: postgres, table: open_orders, mode: insert, create: true}
    fields:
      - {to: id, value: {from: id}, type: integer}
