version: 1
name: functions
source:
  channel: {transport: file, connection: inbox}
  format: lines
targets:
  - name: values
    connection: api
    http: {method: POST, path: /values}
    fields:
      - {to: json.account, value: {op: substring, args: [text, {constant: "1"}, {constant: "6"}]}}
      - {to: json.qty, value: {op: substring, args: [text, {constant: "7"}, {constant: "5"}]}, type: integer}
      - {to: json.unit, value: {op: substring, args: [{op: upper, args: [text]}, {constant: "-4"}]}}
