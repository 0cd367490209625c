version: 1
name: cut
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /n}
    fields:
      - {to: json.n, value: n}
