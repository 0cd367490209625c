version: 1
name: sales
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: point
steps:
  - group: {by: region, totals: {name: sum, op: sum, from: sales}}
targets:
  - {name: sum, connection: out, file: {name: "{region}.xlsx", format: xlsx, per: record, sheet: Sum}, fields: {to: Sum, value: $sum, type: decimal}}
  - {name: rows, connection: out, each: "$rows[]", file: {name: "{region}.xlsx", format: xlsx, per: record, sheet: Rows}, fields: {to: Article, value: "$rows[].sku"}}
