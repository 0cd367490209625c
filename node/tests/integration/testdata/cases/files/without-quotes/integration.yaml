version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
  quote: none
  min_records: 2
targets:
  - name: api
    connection: api
    http: {method: POST, path: /stock}
    fields:
      - {to: json.sku, value: sku}
      - {to: json.qty, value: qty, type: integer}
