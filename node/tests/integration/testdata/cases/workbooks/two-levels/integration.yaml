version: 1
name: sales
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: point
steps:
  - group: {by: region, totals: {name: sum, op: sum, from: sales}}
  - {name: families, list: {from: "$rows[]", sort: {field: "$rows[].family", type: text}, by: "$rows[].family", totals: {name: sum, op: sum, from: "$rows[].sales"}}}
targets:
  - name: file
    connection: out
    file: {name: sales.xlsx, format: xlsx, layout: [{name: family}, {name: item, under: family}, {name: subtotal, under: family}, {name: total}]}
    fields:
      - {to: item.Article, value: "$families[].$rows[].sku"}
      - {to: subtotal.Article, value: "$families[].family"}
      - {to: subtotal.Sales, value: "$families[].$sum", type: decimal}
      - {to: total.Article, value: region}
      - {to: total.Sales, value: $sum, type: decimal}
