version: 1
name: export
source:
  job: {}
  query: {connection: db, sql: 'SELECT id, item FROM orders WHERE done = 0 ORDER BY id'}
steps:
  - name: m
    lookup:
      query: {connection: db2, sql: 'DELETE FROM orders WHERE id = :id RETURNING id', params: {id: id}}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /orders}
    fields: [{to: json.id, value: id, type: integer}]
