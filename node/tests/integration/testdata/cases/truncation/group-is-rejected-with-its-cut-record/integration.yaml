version: 1
name: cut
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - {name: key, compute: {op: upper, args: [id]}}
  - group: {by: [$key], totals: [{name: sum, op: sum, from: n}]}
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /n}
    fields:
      - {to: json.n, value: {template: "{$sum}"}}
