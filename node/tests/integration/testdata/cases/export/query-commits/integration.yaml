version: 1
name: export
source:
  job: {}
  query: {connection: db, sql: 'CALL commits(NULL)'}
keys: {order: id}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /orders}
    fields: [{to: json.id, value: id, type: integer}]
