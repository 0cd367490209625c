version: 1
name: items
source:
  job: {}
  request: {connection: api, path: /items, records: 'items[]'}
targets:
  - name: items
    connection: db
    sql: {driver: postgres, table: items, mode: mirror, key: id}
    fields:
      - {to: id, value: id, type: integer}
      - {to: error, value: error}
      - {to: status, value: status}
