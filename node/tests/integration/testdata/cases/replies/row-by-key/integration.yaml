version: 1
name: articles
source:
  channel: {transport: http, method: GET, path: '/articles/{sku}'}
steps:
  - name: row
    lookup: {table: {connection: db, driver: sqlite, table: article, match: {sku: $meta.params.sku}}, on_missing: empty}
targets:
  - name: missing
    when: {field: $row, is: empty}
    reply: {status: 404}
    fields: [{to: json.error, value: {constant: not found}}]
  - name: name
    when: {field: $meta.query.only, is: equal, value: name}
    reply: {}
    fields: [{to: text, value: $row.name, required: true}]
  - name: found
    reply: {}
    fields:
      - {to: json.name, value: $row.name}
      - {to: json.stock, value: $row.stock, type: integer}
