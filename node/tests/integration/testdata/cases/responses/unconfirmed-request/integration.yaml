version: 1
name: orders
source:
  job: {}
  query: {connection: db, sql: 'SELECT id FROM orders WHERE sent = 0 ORDER BY id'}
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /orders}
    fields: [{to: json.id, value: id, type: integer}]
  - name: mark
    connection: db
    sql: {driver: postgres, table: orders, mode: update, key: id}
    fields:
      - {to: id, value: id, type: integer}
      - {to: sent, value: {constant: '1'}, type: integer}
