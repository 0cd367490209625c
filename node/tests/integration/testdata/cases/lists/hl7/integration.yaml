version: 1
name: lists
source:
  channel: {transport: file, connection: inbox}
  format: hl7
steps:
  - name: patient
    list: {from: "PID-3[]", where: {field: "PID-3[].5", is: equal, value: MR}, pick: only}
  - name: place
    each: "OBX[]"
    compute: "OBX[].$index"
  - name: numbers
    list: {from: "OBX[]", where: {field: "OBX[].OBX-2", is: equal, value: NM}, sort: [{field: "OBX[].OBX-3.1", type: text}]}
  - name: first
    list: {from: "$numbers[]", pick: first}
  - filter: {expression: "record.$numbers.length > 0"}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /r}
    fields:
      - {to: json.patient, value: $patient.1}
      - {to: json.issuer, value: $patient.4.2}
      - {to: json.whole, value: $patient}
      - {to: json.first, value: $first.OBX-3.2}
      - {to: "json.ids[]", value: {template: "{PID-3[].$index}={PID-3[].1}"}}
      - {to: "json.results[].was", value: "$numbers[].$place", type: integer}
      - {to: "json.results[].order", value: "$numbers[].OBR-3"}
      - {to: "json.results[].value", value: "$numbers[].OBX-5", type: decimal}
