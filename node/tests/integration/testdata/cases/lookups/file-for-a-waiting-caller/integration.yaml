version: 1
name: join
source:
  channel: {transport: http, method: POST, path: /stock}
  format: json
steps:
  - name: stock
    lookup:
      file: {connection: out, name: stock.txt, format: csv, match: {Article: sku}, max_wait: 0s, settle: 0s}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /a}
    fields: [{to: json.qty, value: $stock.Qty, type: integer}]
