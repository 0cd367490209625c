version: 1
name: join
source:
  channel: {transport: file, connection: inbox, file: {pattern: "*.csv"}}
  format: csv
steps:
  - {name: a, lookup: {file: {connection: inbox, name: "{$meta.stem}-stock.csv", format: csv, match: {Article: sku}}}}
  - {name: b, lookup: {file: {connection: out, name: "{sku}.txt", format: csv, match: {Article: sku}}}}
  - {name: c, lookup: {file: {connection: out, name: c.txt, format: csv, delimiter: ab, max_wait: 2d, match: {}}}}
  - {name: d, lookup: {request: {connection: api, params: {sku: sku}}, unmatched: add}}
  - {name: e, lookup: {request: {connection: api, params: {sku: sku}}, sort: [{field: $e.qty}]}}
  - changed: {key: [sku]}
  - {name: f, lookup: {file: {connection: out, name: f.txt, format: csv, match: {Article: sku}}, unmatched: add}}
  - {name: list, lookup: {request: {connection: api, params: {sku: sku}}, on_several: all}}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /a}
    fields:
      - {to: json.qty, value: $list.qty}
