version: 1
name: lists
source:
  channel: {transport: file, connection: inbox}
  format: json
steps:
  - {name: a, list: {from: "lines[]", on_missing: empty}}
  - {name: b, list: {from: "lines[]", sort: [{field: "lines[].qty"}, {field: id, type: text}]}}
  - {name: c, list: {from: "lines[]", sort: [{field: "lines[].qty", type: integer}], pick: only}}
  - {name: d, list: {from: "", pick: second}}
  - {name: e, each: "orders[].lines[]", list: {from: "orders[].taxes[]"}}
  - {name: f, list: {from: "lines[]", where: {field: "taxes[].id", is: empty}}}
  - name: g
    list:
      from: "lines[]"
      sort:
        - {field: "lines[].f0", type: text}
        - {field: "lines[].f1", type: text}
        - {field: "lines[].f2", type: text}
        - {field: "lines[].f3", type: text}
        - {field: "lines[].f4", type: text}
        - {field: "lines[].f5", type: text}
        - {field: "lines[].f6", type: text}
        - {field: "lines[].f7", type: text}
        - {field: "lines[].f8", type: text}
        - {field: "lines[].f9", type: text}
        - {field: "lines[].f10", type: text}
        - {field: "lines[].f11", type: text}
        - {field: "lines[].f12", type: text}
        - {field: "lines[].f13", type: text}
        - {field: "lines[].f14", type: text}
        - {field: "lines[].f15", type: text}
        - {field: "lines[].f16", type: text}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /r}
    fields: [{to: json.place, value: "lines[].$index"}, {to: json.other, value: $c.$index}]
