version: 1
name: invoices
source:
  channel: {transport: file, connection: inbox}
  format: xml
  fields: [{path: 'invoice.@no'}, {path: 'invoice.@currency'}, {path: 'invoice.line[].sku'}, {path: 'invoice.line[].qty', type: integer}]
targets:
  - name: header
    connection: db
    sql: {driver: postgres, table: invoices, mode: upsert, key: [id]}
    fields:
      - {to: id, value: {from: 'invoice.@no'}}
      - {to: currency, value: {from: 'invoice.@currency'}}
  - name: lines
    connection: db
    each: invoice.line[]
    sql: {driver: postgres, table: items, mode: replace, key: [invoice]}
    fields:
      - {to: invoice, value: {from: 'invoice.@no'}}
      - {to: sku, value: {from: 'invoice.line[].sku'}}
      - {to: qty, value: {from: 'invoice.line[].qty'}, type: integer}
