version: 1
name: hl7
source:
  channel: {transport: file, connection: inbox}
  format: hl7
steps:
  - {name: id, each: "PID-3[]", compute: "PID-3[].1"}
targets:
  - name: patient
    connection: api
    http: {method: POST, path: /patients}
    fields:
      - {to: json.id, value: "PID-3[].1"}
      - {to: json.part, value: "PID-3.1[]"}
      - {to: json.issuer, value: {op: count, args: ["PID-3[].issuer"]}}
