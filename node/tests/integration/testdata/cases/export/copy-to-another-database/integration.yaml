version: 1
name: export
source:
  job: {}
  query: {connection: source, sql: 'SELECT id, item FROM orders WHERE done = 0 ORDER BY id'}
targets:
  - name: copy
    connection: db
    sql: {driver: sqlite, table: orders, mode: upsert, key: id}
    fields: [{to: id, value: id, type: integer}]
  - name: api
    connection: api
    http: {method: POST, path: /orders}
    fields: [{to: json.id, value: id, type: integer}]
