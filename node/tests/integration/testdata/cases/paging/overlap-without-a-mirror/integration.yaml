version: 1
name: items
source:
  job: {}
  request: {connection: api, path: /items, records: 'items[]', paging: {style: page, start: 1}}
targets:
  - name: items
    connection: db
    sql: {driver: sqlite, table: items, mode: insert}
    fields:
      - {to: sku, value: sku, type: integer}
