version: 1
name: prices
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - changed: {key: sku}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /prices}
    fields:
      - {to: json.sku, value: sku}
      - {to: json.price, value: price, type: decimal}
      - {to: json.code, value: code}
      - {to: headers.X-File, value: $meta.file}
