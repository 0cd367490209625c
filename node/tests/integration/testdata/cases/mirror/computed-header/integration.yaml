version: 1
name: mirror
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - changed: {key: [sku, line]}
  - {name: total, compute: qty}
targets:
  - name: table
    connection: db
    sql: {driver: sqlite, table: mirrored, mode: mirror, key: [sku]}
    fields:
      - {to: sku, value: sku, type: integer}
      - {to: qty, value: $total, type: integer}
  - name: lines
    connection: db
    sql: {driver: sqlite, table: order_lines, mode: mirror, key: [sku, line]}
    fields: [{to: sku, value: sku}, {to: line, value: line}]
  - name: api
    connection: api
    http: {method: POST, path: '/{sku}{line}/{note}'}
    fields: [{to: params.sku, value: sku}, {to: params.line, value: line}, {to: params.note, value: note}]
