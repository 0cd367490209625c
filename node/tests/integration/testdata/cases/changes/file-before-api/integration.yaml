version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - changed: {key: [sku], compare: [qty]}
targets:
  - {name: file, connection: out, file: {name: '{$meta.stem}.csv', format: csv, for: program}, fields: [{to: sku, value: sku}]}
  - {name: api, connection: api, http: {method: POST, path: '/{sku}'}, fields: [{to: params.sku, value: sku}, {to: json.qty, value: qty, type: integer}]}
