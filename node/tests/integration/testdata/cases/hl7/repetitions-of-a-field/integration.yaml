version: 1
name: hl7
source:
  channel: {transport: file, connection: inbox}
  format: hl7
targets:
  - name: numbers
    connection: api
    http: {method: POST, path: /numbers}
    each: PID-3[]
    allow_empty: true
    fields:
      - {to: json.id, value: "PID-3[].1"}
      - {to: json.issuer, value: "PID-3[].4.2"}
      - {to: json.name, value: PID-5.1}
  - name: patient
    connection: api
    http: {method: POST, path: /patients}
    fields:
      - {to: "json.ids[]", value: "PID-3[].1"}
      - {to: json.count, value: {op: count, args: ["PID-3[].1"]}, type: integer}
      - {to: json.all, value: {op: join, each: "PID-3[]", args: [{constant: " "}, "PID-3[]"]}}
  - name: findings
    connection: api
    http: {method: POST, path: /findings}
    each: OBX[].OBX-5[]
    allow_empty: true
    fields:
      - {to: json.test, value: "OBX[].OBX-3"}
      - {to: json.code, value: "OBX[].OBX-5[].1"}
      - {to: json.order, value: OBR-3}
