version: 1
name: states
source:
  job: {}
  query: {connection: db, sql: 'SELECT id, amount FROM orders WHERE sent = 0'}
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /orders}
    fields:
      - {to: json.id, value: id, type: integer}
  - name: orders
    connection: db
    sql: {driver: postgres, table: orders, mode: update, key: id}
    fields:
      - {to: id, value: id, type: integer}
      - {to: amount, value: amount, type: integer}
      - {to: sent, value: 1, type: integer}
