version: 1
name: orders
source:
  channel: {transport: http}
steps:
  - filter: {field: id, is: not_equal, value: test}
targets:
  - name: order
    connection: api
    http: {method: POST, path: /orders}
    response: order
    fields: [{to: json.id, value: id}]
  - name: copy
    connection: other
    http: {method: POST, path: /copies}
    fields: [{to: json.id, value: id}]
  - name: known
    when: {field: $order.state, is: equal, value: known}
    reply: {status: 409}
  - name: accepted
    reply: {status: 201}
    fields: [{to: json.number, value: $order.number}]
