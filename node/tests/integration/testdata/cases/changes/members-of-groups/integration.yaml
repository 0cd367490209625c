version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - changed: {key: [sku, $meta.line], compare: [qty]}
  - group: {by: [sku], totals: [{name: sum, op: sum, from: qty}]}
targets:
  - {name: api, connection: api, http: {method: POST, path: '/{sku}'}, fields: [{to: params.sku, value: sku}, {to: json.qty, value: $sum, type: integer}]}
