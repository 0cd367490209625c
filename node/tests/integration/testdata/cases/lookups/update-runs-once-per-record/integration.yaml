version: 1
name: orders
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - name: found
    lookup:
      query: {connection: db, sql: "UPDATE stock SET qty = qty - :q WHERE sku = :s RETURNING qty AS n", params: {q: q, s: sku}}
targets:
  - name: log
    connection: db
    sql: {driver: sqlite, table: log, mode: insert}
    fields: [{to: id, value: id, type: integer}, {to: n, value: $found.n, type: integer}]
  - name: api
    connection: api
    http: {method: POST, path: /orders}
    fields: [{to: json.id, value: id, type: integer}, {to: json.n, value: $found.n, type: integer}]
