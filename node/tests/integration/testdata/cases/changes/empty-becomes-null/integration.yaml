version: 1
name: people
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
  fields: [id, {path: phone, optional: true}, {path: city, optional: true}]
steps:
  - {name: city, compute: {op: upper, args: [city]}}
  - changed: {key: id, compare: [phone, $city]}
targets:
  - name: api
    connection: api
    http: {method: PATCH, path: /people}
    fields: [{to: json.id, value: id}, {to: json.phone, value: phone}, {to: json.city, value: $city}]
