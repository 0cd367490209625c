version: 1
name: mirror
source:
  job: {}
  query: {connection: db, sql: 'SELECT sku, qty FROM articles ORDER BY sku'}
targets:
  - name: table
    connection: db
    sql: {driver: sqlite, table: mirrored, mode: mirror, key: [sku]}
    fields:
      - {to: sku, value: sku, type: integer}
      - {to: qty, value: qty, type: integer}
  - {name: api, connection: api, http: {method: POST, path: '/{sku}'}, fields: [{to: params.sku, value: sku}]}
