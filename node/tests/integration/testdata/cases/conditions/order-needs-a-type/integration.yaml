version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: csv
  fields: [sku, stock, minimum]
steps:
  - filter: {field: stock, is: less, other: minimum}
targets:
  - {name: api, connection: api, http: {method: POST}, fields: [{to: json.sku, value: sku}]}
