version: 1
name: orders
source:
  channel: {method: POST, path: /orders, messages: {samples: 100}}
  format: json
  fields: [{path: id}, {path: price}, {path: qty}, {path: country}, {path: at}]
steps:
  - filter: {field: qty, is: at_least, value: 2}
  - name: customer
    lookup:
      request: {connection: api, path: '/customers/{id}', params: {id: {from: id}}}
      fields: [{path: name}]
targets:
  - name: erp
    connection: api
    zone: UTC
    http: {method: POST, path: /orders}
    fields:
      - {to: json.name, value: {from: $customer.name}}
      - {to: json.price, value: {op: round, args: [price, 2]}}
      - {to: json.at, value: {from: at}, type: datetime, write: 'yyyy-MM-dd HH:mm'}
      - {to: json.country, value: {from: country, dictionary: {name: countries, from: shop, to: erp}}}
