version: 1
name: items
source:
  job: {}
  request: {connection: api, path: /items, records: 'items[]', paging: {style: page}}
targets:
  - name: items
    connection: db
    sql: {driver: postgres, table: items, mode: upsert, key: id}
    fields:
      - {to: id, value: id, type: integer}
