version: 1
name: cut
source:
  channel: {transport: file, connection: inbox}
  format: fixed
  columns: "id:1-2,n:3-11,name:13-16"
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /n}
    fields:
      - {to: json.n, value: n}
