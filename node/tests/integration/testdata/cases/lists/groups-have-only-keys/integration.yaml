version: 1
name: invoices
source:
  channel: {transport: file, connection: inbox}
  format: json
steps:
  - {name: taxes, list: {from: "lines[]", by: ["lines[].rate", id]}}
targets:
  - {name: api, connection: api, each: "$taxes[]", http: {method: POST}, fields: {to: json.sku, value: "$taxes[].sku"}}
