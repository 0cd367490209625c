version: 1
name: prices
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - changed: {key: sku}
targets:
  - name: shop
    connection: api
    http: {method: PUT, path: '/{sku}'}
    fields: [{to: params.sku, value: sku}, {to: json.price, value: cost}]
  - name: news
    connection: api
    http: {method: POST, path: /news}
    fields: [{to: json.sku, value: sku}, {to: json.price, value: cost}]
