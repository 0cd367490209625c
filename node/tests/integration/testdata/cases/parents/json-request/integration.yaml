version: 1
name: lines
source:
  channel: {transport: http, async: true}
  records: orders[].lines[]
targets:
  - name: file
    connection: out
    file: {name: "lines-{$parent.id}-{sku}.json", format: json, per: record}
    fields: [{to: shop, value: $parent.$parent.shop}, {to: order, value: $parent.id}, {to: qty, value: qty, type: integer}]
