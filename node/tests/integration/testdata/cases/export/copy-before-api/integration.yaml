version: 1
name: export
source:
  job: {}
  query: {connection: db, sql: 'SELECT id, item FROM orders WHERE done = 0 ORDER BY id'}
keys: {order: id}
steps:
  - name: m
    lookup:
      query: {connection: db, sql: 'SELECT item FROM orders WHERE id = :id', params: {id: id}}
targets:
  - name: log
    connection: db
    sql: {driver: sqlite, table: log, mode: upsert, key: id, create: true}
    fields: [{to: id, value: id, type: integer}]
  - name: api
    connection: api
    http: {method: POST, path: /orders}
    fields: [{to: json.id, value: id, type: integer}]
