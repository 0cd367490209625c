version: 1
name: join
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: comma
steps:
  - name: stock
    lookup:
      file: {connection: out, name: stock.txt, format: csv, match: {Article: sku}, max_wait: 0s}
      on_missing: empty
      unmatched: add
  - group: {by: [$stock.Site], totals: [{name: sum, op: sum, from: $stock.Qty}]}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /a}
    fields:
      - {to: json.site, value: $stock.Site}
      - {to: json.qty, value: $sum, type: decimal}
