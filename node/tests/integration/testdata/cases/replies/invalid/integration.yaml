version: 1
name: invalid
source:
  channel: {transport: http}
targets:
  - name: first
    reply: {status: 99}
    each: lines
    fields:
      - {to: json.id, value: id}
      - {to: text, value: id}
      - {to: id, value: id}
      - {to: headers.Content-Length, value: id}
      - {to: headers.Content-Type, value: id}
      - {to: 'headers.A: b', value: id}
  - name: copy
    connection: api
    http: {method: POST}
    unchanged: true
  - name: last
    when: {field: id, is: empty}
    reply: {status: 204}
    fields: [{to: xml.a.id, value: id}, {to: xml.b.id, value: id}]
