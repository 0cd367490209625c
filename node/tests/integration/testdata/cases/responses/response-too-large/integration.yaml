version: 1
name: prices
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /prices}
    fields:
      - {to: json.sku, value: sku}
      - {to: json.price, value: price}
