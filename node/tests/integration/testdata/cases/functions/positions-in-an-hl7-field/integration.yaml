version: 1
name: functions
source:
  channel: {transport: file, connection: inbox}
  format: hl7
targets:
  - name: values
    connection: api
    http: {method: POST, path: /values}
    fields:
      - {to: json.ward, value: {op: substring, args: [PV1-3.1, {constant: "1"}, {constant: "3"}]}}
      - {to: json.place, value: PV1-3.1}
