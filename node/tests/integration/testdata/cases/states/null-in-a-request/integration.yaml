version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
  fields: [id, {path: a, optional: true}, {path: address.city, optional: true}]
targets:
  - name: json
    connection: api
    http: {method: PATCH, path: /json}
    fields:
      - {to: query.a, value: a}
      - {to: json.id, value: id}
      - {to: json.a, value: a}
      - {to: json.retained, value: a, retain: true}
      - {to: json.home.city, value: address.city, groups: [2]}
      - {to: json.work.city, value: address.city, groups: [2], required_in_group: true}
  - name: form
    connection: other
    http: {method: POST, path: /form, media_type: application/x-www-form-urlencoded}
    fields:
      - {to: json.id, value: id}
      - {to: json.a, value: a}
