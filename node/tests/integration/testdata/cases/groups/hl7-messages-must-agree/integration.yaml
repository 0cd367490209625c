version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: hl7
steps:
  - group: {by: [PID-3], totals: [{name: n, op: count}]}
targets:
  - name: api
    connection: api
    http: {method: POST}
    fields: [{to: json.name, value: PID-5.1}, {to: json.n, value: $n}]
