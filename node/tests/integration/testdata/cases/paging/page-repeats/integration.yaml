version: 1
name: pages
source:
  job: {}
  request:
    connection: api
    path: /items
    params: {shop: {constant: a&b}}
    records: items[]
    paging: {style: page, param: p}
  fields: [{path: id, type: integer}, {path: total, type: integer}]
targets:
  - name: items
    connection: db
    sql: {driver: sqlite, table: items, mode: upsert, key: [id]}
    fields:
      - {to: id, value: {from: id}, type: integer}
      - {to: total, value: {from: total}, type: integer}
