version: 1
name: stock
source:
  channel: {transport: imap, connection: mailbox}
  attachments: '*.csv'
  format: csv
  skip_last: 1
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /stock}
    fields:
      - {to: json.sku, value: sku}
      - {to: json.qty, value: qty, type: integer}
