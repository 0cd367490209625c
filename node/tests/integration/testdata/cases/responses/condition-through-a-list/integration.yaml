version: 1
name: prices
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /prices}
    success_when:
      all:
        - any: [{field: 'results[].state', is: equal, value: stored}, {field: 'results[].known', is: equal, value: 'true'}]
        - {field: 'remarks[]', is: empty}
    fields:
      - {to: json.sku, value: sku}
      - {to: json.price, value: price}
