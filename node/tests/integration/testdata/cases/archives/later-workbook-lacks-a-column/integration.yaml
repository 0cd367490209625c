version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: xlsx
  entries: '*.xlsx'
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /stock}
    fields:
      - {to: json.sku, value: sku}
      - {to: json.qty, value: qty, type: integer}
