version: 1
name: prices
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /prices}
    success_when: {field: code, is: equal, value: A}
    fields:
      - {to: json.sku, value: sku}
      - {to: json.price, value: price}
