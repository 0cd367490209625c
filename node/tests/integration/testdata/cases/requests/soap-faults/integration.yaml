version: 1
name: soap
source:
  channel: {async: true, backoff: 1h}
  format: json
  fields: [{path: sku}]
targets:
  - name: erp
    connection: api
    soap: {operation: '{urn:erp}Reserve'}
    fields:
      - {to: sku, value: {from: sku}}
