version: 1
name: mirror
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - filter: {field: qty, is: not_equal, value: gone, type: text}
  - changed: {key: [sku, line]}
targets:
  - {name: special, connection: other, http: {method: POST, path: /}, when: {field: note, is: equal, value: special}, fields: [{to: headers.X-Sku, value: sku}]}
  - name: table
    otherwise: true
    connection: db
    sql: {driver: sqlite, table: mirrored, mode: mirror, key: [sku]}
    fields:
      - {to: sku, value: sku, type: integer}
      - {to: qty, value: qty, type: integer}
  - name: lines
    connection: db
    sql: {driver: sqlite, table: order_lines, mode: mirror, key: [sku, line]}
    fields: [{to: sku, value: sku}, {to: line, value: line}]
  - name: api
    connection: api
    http: {method: POST, path: '/{sku}{line}/{note}'}
    fields: [{to: params.sku, value: sku}, {to: params.line, value: line}, {to: params.note, value: note}]
