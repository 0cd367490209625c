version: 1
name: invoices
source:
  channel: {transport: file, connection: inbox}
  format: json
  fields: [id, {path: "lines[].rate", type: decimal}, "lines[].account", {path: "lines[].amount", type: decimal}]
steps:
  - name: taxes
    list:
      from: lines[]
      where: {field: "lines[].amount", is: not_equal, value: "0"}
      sort: {field: "lines[].rate", descending: true}
      by: lines[].rate
      totals: [{name: net, op: sum, from: "lines[].amount"}, {name: n, op: count}]
  - name: accounts
    each: $taxes[]
    list: {from: "$taxes[].$rows[]", by: "$taxes[].$rows[].account", totals: {name: most, op: max, from: "$taxes[].$rows[].amount"}}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /taxes}
    fields:
      - {to: "json.taxes[].rate", value: "$taxes[].rate", type: decimal}
      - {to: "json.taxes[].net", value: "$taxes[].$net", type: decimal}
      - {to: "json.taxes[].n", value: "$taxes[].$n", type: integer}
      - {to: "json.taxes[].accounts[].name", value: "$taxes[].$accounts[].account"}
      - {to: "json.taxes[].accounts[].most", value: "$taxes[].$accounts[].$most", type: decimal}
