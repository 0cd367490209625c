version: 1
name: totals
source:
  channel: {transport: http}
steps:
  - group: {by: order, totals: [{name: sum, op: sum, from: qty}]}
targets:
  - name: lines
    connection: out
    file: {name: '{$meta.run}.csv', format: csv}
    fields: [{to: order, value: order}]
  - name: total
    reply: {}
    fields:
      - {to: xml.order.@no, value: order}
      - {to: 'xml.order.line[].sku', value: '$rows[].sku'}
      - {to: xml.order.qty, value: $sum, type: decimal}
