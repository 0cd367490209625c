version: 1
name: lists
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
steps:
  - name: tax
    each: "lines[]"
    list: {from: "taxes[]", where: {field: "taxes[].id", is: equal, other: "lines[].tax"}, pick: only}
  - name: cheapest
    each: "lines[]"
    list: {from: "lines[].offers[]", sort: [{field: "lines[].offers[].price", type: decimal}], pick: first, on_missing: empty}
  - name: taxed
    list: {from: "lines[]", where: {expression: "item.$tax.rate > 0"}}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /r}
    fields:
      - {to: "json.lines[].place", value: "$taxed[].$index", type: integer}
      - {to: "json.lines[].rate", value: "$taxed[].$tax.rate", type: decimal}
      - {to: "json.lines[].seller", value: "$taxed[].$cheapest.seller"}
      - {to: json.count, value: {expression: "record.$taxed.length"}, type: integer}
