version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: fixed
  columns: 'sku:3,qty:1'
  byte_positions: true
  record_length: 4
targets:
  - name: api
    connection: api
    http: {method: POST, path: /stock}
    fields:
      - {to: json.sku, value: sku}
      - {to: json.qty, value: qty, type: integer}
