version: 1
name: NAME
source:
  channel: {transport: file, connection: inbox, attempts: 1, backoff: 10ms, file: {pattern: '*.csv', settle: 0s, every: 100ms}}
  format: csv
steps: []
targets:
  - {name: shop, connection: NAME.api, http: {method: PUT, path: '/prices/{sku}'}, fields: [{to: params.sku, value: sku}, {to: json.sku, value: sku}, {to: json.price, value: price}]}
