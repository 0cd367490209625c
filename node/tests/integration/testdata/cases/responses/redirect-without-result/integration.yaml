version: 1
name: orders
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /orders}
    fields: [{to: json.id, value: id}]
