version: 1
name: group
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: comma
  fields: [{path: order}, {path: sku}, {path: amount, type: decimal}]
steps:
  - group: {by: [order], totals: [{name: sum, op: sum, from: amount}]}
targets:
  - name: orders
    connection: out
    file: {name: 'order-{order}.json', format: json, per: record}
    fields:
      - {to: order, value: {from: order}}
      - {to: sum, value: {from: $sum}, type: decimal}
      - {to: 'lines[].sku', value: {from: '$rows[].sku'}}
