version: 1
name: export
source:
  job: {}
  query: {connection: db, sql: 'UPDATE orders SET done = 1 WHERE done = 0 RETURNING id, item'}
keys: {order: id}
steps:
  - changed: {key: [id]}
targets:
  - name: log
    connection: db
    sql: {driver: sqlite, table: log, mode: insert, create: true}
    fields: [{to: id, value: id, type: integer}]
  - name: api
    connection: api
    http: {method: POST, path: /orders}
    fields: [{to: json.id, value: id, type: integer}]
