version: 1
name: archives
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: orders
    connection: api
    http: {method: POST, path: /orders}
    fields:
      - {to: json.value, value: sku}
