version: 1
name: webhook
source:
  channel: {async: true}
  format: json
  fields: [{path: id}, {path: qty, type: integer}]
targets:
  - name: api
    connection: api
    http: {method: POST, path: '/orders/{id}'}
    fields:
      - {to: params.id, value: {from: id}}
      - {to: json.qty, value: {from: qty}, type: integer}
on_invalid: reject
keys: {order: id}
