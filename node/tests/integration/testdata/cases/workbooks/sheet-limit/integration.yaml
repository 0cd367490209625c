version: 1
name: sales
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - {name: file, connection: out, file: {name: a.xlsx, format: xlsx, sheet: "{sku}"}, fields: {to: Article, value: sku}}
