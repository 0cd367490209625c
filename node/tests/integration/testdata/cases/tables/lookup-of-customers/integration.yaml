version: 1
name: lookup
source:
  channel: {transport: file, connection: inbox}
  format: csv
  fields: [{path: id}, {path: customer}]
steps:
  - name: customer
    lookup:
      table: {connection: db, driver: postgres, table: customers, match: {code: {from: customer}}}
      fields: [{path: id, type: integer}]
targets:
  - name: orders
    connection: db
    sql: {driver: postgres, table: orders, mode: upsert, key: [id], create: true}
    fields:
      - {to: id, value: {from: id}}
      - {to: customer_id, value: {from: $customer.id}, type: integer}
