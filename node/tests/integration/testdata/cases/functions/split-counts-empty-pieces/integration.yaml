version: 1
name: functions
source:
  channel: {transport: file, connection: inbox}
  format: json
targets:
  - name: values
    connection: api
    http: {method: POST, path: /values}
    fields:
      - {to: json.second, value: {op: split, args: [row, {constant: "\t"}, {constant: "2"}]}}
      - {to: json.first, value: {op: split, args: [name, {constant: " "}, {constant: "1"}]}}
      - {to: json.last, value: {op: split, args: [name, {constant: " "}, {constant: "-1"}]}}
