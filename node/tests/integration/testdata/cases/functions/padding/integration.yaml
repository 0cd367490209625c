version: 1
name: functions
source:
  channel: {transport: file, connection: inbox}
  format: json
steps:
  - {name: wide, compute: {op: pad, args: [n, {constant: "4"}, {constant: " "}]}}
targets:
  - name: values
    connection: api
    http: {method: POST, path: /values}
    fields:
      - {to: json.zeros, value: {op: pad, args: [n, {constant: "5"}]}}
      - {to: json.joined, value: {op: join, args: [{constant: "|"}, {op: pad, args: [n, {constant: "4"}, {constant: " "}]}, unit]}}
      - {to: json.later, value: {template: "{$wide}|{unit}"}}
      - {to: json.nested, value: {op: upper, args: [{op: prefix, args: [{constant: "n"}, $wide]}]}}
      - {to: json.list, value: {op: join, each: "tags[]", args: [{constant: "|"}, {op: pad, args: ["tags[]", {constant: "2"}, {constant: " "}]}, unit]}}
      - {to: json.plain, value: {op: join, args: [{constant: "|"}, n, unit]}}
