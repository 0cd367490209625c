version: 1
name: bodies
source:
  channel: {async: true}
  format: json
  fields: [{path: text}]
targets:
  - name: form
    connection: api
    http: {method: POST, path: /form, media_type: application/x-www-form-urlencoded}
    fields:
      - {to: json.text, value: {from: text}}
  - name: xml
    connection: api
    http: {method: PUT, path: /xml, media_type: application/xml}
    fields:
      - {to: json.note, value: {from: text}}
  - name: none
    connection: api
    http: {method: DELETE, path: /none}
    fields:
      - {to: query.q, value: {from: text}}
      - {to: headers.X-Note, value: {from: text}}
