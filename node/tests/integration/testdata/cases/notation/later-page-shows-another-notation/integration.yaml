version: 1
name: stock
source:
  job: {}
  request: {connection: api, path: /stock, records: 'items[]', paging: {style: page}}
  decimal: comma
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: qty, value: qty, type: decimal}
