version: 1
name: lists
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - name: prices
    lookup: {table: {connection: db, driver: sqlite, table: prices, match: {sku: sku}}, on_several: all}
  - name: tier
    list:
      from: "$prices[]"
      where: {field: "$prices[].least", is: at_most, other: qty, type: integer}
      sort: [{field: "$prices[].least", type: integer, descending: true}]
      pick: first
targets:
  - name: api
    connection: api
    http: {method: POST, path: /r}
    fields:
      - {to: json.price, value: $tier.price, type: decimal}
      - {to: "json.tiers[]", value: "$prices[].$index", type: integer}
