version: 1
name: lines
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - name: r
    lookup:
      request: {connection: api, path: /items, params: {order: order}}
targets:
  - name: items
    connection: db
    sql: {driver: postgres, table: items, mode: upsert, key: id}
    fields:
      - {to: id, value: order, type: integer}
      - {to: error, value: $r.error}
      - {to: status, value: $r.status}
