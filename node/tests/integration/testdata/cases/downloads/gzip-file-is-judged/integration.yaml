version: 1
name: downloads
source:
  job: {}
  request: {connection: api, path: /items.json.gz, records: "items[]"}
  format: json
  entries: "*"
targets:
  - name: items
    connection: db
    sql: {driver: sqlite, table: items, mode: insert}
    fields: [{to: sku, value: sku}]
