version: 1
name: lists
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
steps:
  - name: home
    list: {from: "addresses[]", where: {field: "addresses[].kind", is: equal, value: home}, pick: only}
  - group: {by: [family]}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /r}
    fields:
      - {to: json.city, value: $home.city}
      - {to: "json.members[]", value: {template: "{$rows[].$index} {$rows[].$home.street}"}}
