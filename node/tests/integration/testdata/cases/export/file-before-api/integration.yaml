version: 1
name: export
source:
  job: {}
  query: {connection: db, sql: 'SELECT id, item FROM orders WHERE done = 0 ORDER BY id'}
targets:
  - name: file
    connection: out
    file: {name: orders.csv, format: csv, for: program}
    fields: [{to: id, value: id}]
  - name: api
    connection: api
    http: {method: POST, path: /orders}
    fields: [{to: json.id, value: id, type: integer}]
