version: 1
name: sales
on_invalid: reject
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: point
steps:
  - group: {by: [region, family], totals: {name: sum, op: sum, from: sales}}
targets:
  - name: file
    connection: out
    file: {name: sales.xlsx, format: xlsx, sheet: "{region}", layout: [{name: item}, {name: subtotal, bold: true}]}
    fields:
      - {to: "item[].Article", value: "$rows[].sku"}
      - {to: "item[].Sales", value: "$rows[].sales", type: decimal, cell_format: "#,##0.00"}
      - {to: subtotal.Article, value: family}
      - {to: subtotal.Sales, value: $sum, type: decimal}
