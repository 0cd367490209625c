version: 1
name: mirror
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - changed: {key: [sku, line]}
targets:
  - {name: echo, connection: other, http: {method: POST, path: '/{qty}'}, response: r, fields: [{to: params.qty, value: {from: qty}}]}
  - name: table
    connection: db
    sql: {driver: sqlite, table: mirrored, mode: mirror, key: [sku]}
    fields:
      - {to: sku, value: sku, type: integer}
      - {to: qty, value: $r.qty, type: integer}
  - name: lines
    connection: db
    sql: {driver: sqlite, table: order_lines, mode: mirror, key: [sku, line]}
    fields: [{to: sku, value: sku}, {to: line, value: line}]
  - name: api
    connection: api
    http: {method: POST, path: '/{sku}{line}/{note}'}
    fields: [{to: params.sku, value: sku}, {to: params.line, value: line}, {to: params.note, value: note}]
