version: 1
name: lists
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: comma
steps:
  - name: remark
    compute: {op: upper, args: [note]}
  - name: article
    lookup: {table: {connection: db, driver: sqlite, table: articles, match: {sku: sku}}}
  - group: {by: [order]}
  - name: sorted
    list: {from: "$rows[]", sort: [{field: "$rows[].price", type: decimal}]}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /r}
    fields:
      - {to: json.order, value: order}
      - {to: "json.lines[].name", value: "$sorted[].$article.name"}
      - {to: "json.lines[].price", value: "$sorted[].price", type: decimal}
      - {to: "json.lines[].remark", value: "$sorted[].$remark", on_empty: "null"}
