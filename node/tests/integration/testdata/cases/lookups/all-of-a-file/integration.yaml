version: 1
name: join
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - name: stock
    lookup:
      file: {connection: out, name: stock.txt, format: csv, match: {Article: sku}, max_wait: 0s}
      on_several: all
      unmatched: add
      sort: [{field: "$stock[].Qty", type: integer, descending: true}]
targets:
  - name: api
    connection: api
    http: {method: POST, path: /a}
    fields:
      - {to: json.sku, value: sku}
      - {to: "json.bins[]", value: "$stock[].Bin"}
