version: 1
name: route
source:
  channel: {async: true, attempts: 2}
  format: json
  fields: [{path: id, type: integer}, {path: country}]
targets:
  - name: germany
    connection: api
    when: {field: country, is: equal, value: DE}
    http: {method: POST, path: /orders}
    unchanged: true
  - name: france
    connection: other
    when: {field: country, is: equal, value: FR}
    http: {method: POST, path: /orders}
    unchanged: true
  - name: other
    connection: out
    otherwise: true
    file: {name: 'other/{id}.json', format: json, per: record}
    unchanged: true
