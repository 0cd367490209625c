version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
  fields: [id, {path: 'lines[].sku', optional: true}]
targets:
  - name: parts
    connection: db
    each: lines[]
    allow_empty: true
    sql: {driver: postgres, table: parts, mode: replace, key: id}
    fields:
      - {to: id, value: id}
      - {to: sku, value: 'lines[].sku'}
  - name: shop
    connection: api
    http: {method: PATCH, path: /orders}
    fields:
      - {to: json.id, value: id}
      - {to: 'json.skus[]', value: 'lines[].sku'}
