version: 1
name: orders
source:
  channel: {transport: http}
  format: x12
  layout: [{name: N1}, {name: PO1}, {name: CTT}]
  fields: [{path: "PO1[].PID-5.1", optional: true}]
steps:
  - changed: {key: [$parent.ISA-6, BEG-3]}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /orders}
    fields:
      - {to: json.id, value: BEG-3}
      - {to: json.day, value: BEG-5, type: date}
      - {to: json.city, value: N1.N4-1}
      - {to: "json.lines[].price", value: "PO1[].PO1-4", type: decimal}
      - {to: "json.lines[].text", value: "PO1[].PID-5"}
