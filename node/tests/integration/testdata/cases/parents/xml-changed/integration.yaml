version: 1
name: prices
source:
  channel: {transport: file, connection: inbox}
  format: xml
  records: list.item[]
steps:
  - changed: {key: sku}
targets:
  - name: api
    connection: api
    http: {method: PUT, path: /prices}
    fields: [{to: json.sku, value: sku}, {to: json.shop, value: $parent.list.@shop}, {to: json.currency, value: $parent.list.currency}]
