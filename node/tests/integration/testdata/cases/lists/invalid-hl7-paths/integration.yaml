version: 1
name: lists
source:
  channel: {transport: file, connection: inbox}
  format: hl7
steps:
  - {name: results, list: {from: "OBX[]", pick: first}}
  - {name: id, list: {from: "PID-3[]", pick: first}}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /r}
    fields: [{to: json.a, value: $results.value}, {to: json.b, value: $id.PID-5}, {to: "json.c[]", value: "$results.OBX-5[]"}]
