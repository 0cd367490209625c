version: 1
name: lists
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
steps:
  - name: label
    each: "lines[].tags[]"
    compute: {template: "{lines[].tags[].$index}:{lines[].tags[]}"}
  - name: slot
    each: "lines[]"
    lookup: {table: {connection: db, driver: sqlite, table: slots, match: {place: "lines[].$index"}}}
  - name: reversed
    list: {from: "lines[]", sort: [{field: "lines[].$index", descending: true}]}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /r}
    each: "lines[]"
    when: {field: "lines[].sku", is: not_equal, value: X}
    response: created
    fields:
      - {to: json.place, value: "lines[].$index", type: integer}
      - {to: json.of, value: {op: max, args: ["lines[].$index"]}, type: integer}
      - {to: json.slot, value: "lines[].$slot.name"}
      - {to: "json.tags[]", value: "lines[].tags[].$label"}
      - {to: json.all, value: {op: join, each: "$reversed[]", args: [{constant: ","}, {template: "{$reversed[].$index}{$reversed[].$slot.name}"}]}}
  - name: later
    connection: other
    http: {method: POST, path: /later}
    each: "lines[]"
    when: {field: "lines[].sku", is: not_equal, value: X}
    fields:
      - {to: json.place, value: "lines[].$index", type: integer}
      - {to: json.id, value: "lines[].$created.id"}
