version: 1
name: export
source:
  job: {}
  query: {connection: db, sql: 'SELECT id, item FROM orders WHERE done = 0 ORDER BY id'}
keys: {order: id}
targets:
  - name: mark
    connection: db
    sql: {driver: sqlite, table: orders, mode: update, key: id}
    fields: [{to: id, value: id, type: integer}, {to: done, value: 1, type: integer}]
  - name: api
    connection: api
    http: {method: POST, path: /orders}
    fields: [{to: json.id, value: id, type: integer}]
