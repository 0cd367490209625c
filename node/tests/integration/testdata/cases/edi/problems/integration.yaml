version: 1
name: orders
source:
  channel: {transport: file, connection: inbox}
  format: edifact
  layout: [{name: Lines}]
targets:
  - name: file
    connection: out
    each: LIN[]
    file: {name: a.csv, format: csv}
    fields: [{to: a, value: "DTM[2]-1.2"}, {to: b, value: "LIN[].QTY-1.2"}, {to: c, value: $parent.$parent.UNB-2.1}]
