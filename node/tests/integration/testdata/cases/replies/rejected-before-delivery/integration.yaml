version: 1
name: orders
source:
  channel: {transport: http}
targets:
  - name: order
    connection: api
    http: {method: POST, path: /orders}
    fields: [{to: json.id, value: id}]
  - name: accepted
    reply: {status: 202}
    fields: [{to: headers.X-Order, value: id}]
