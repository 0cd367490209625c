version: 1
name: sales
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: point
targets:
  - name: large
    connection: out
    when: {field: sales, is: greater, value: "3", type: decimal}
    file: {name: "{$meta.stem}.xlsx", format: xlsx, sheet: Large}
    fields: {to: Sales, value: sales, type: decimal}
  - name: api
    connection: api
    http: {method: POST, path: /sales}
    fields: {to: json.sku, value: sku}
  - name: others
    connection: out
    otherwise: true
    file: {name: "{$meta.stem}.xlsx", format: xlsx, sheet: "{region}"}
    fields: {to: Article, value: sku}
