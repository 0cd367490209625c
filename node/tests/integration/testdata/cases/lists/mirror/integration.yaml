version: 1
name: lists
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
steps:
  - name: code
    list: {from: "codes[]", where: {field: "codes[].kind", is: equal, value: ean}, pick: only}
  - changed: {key: [id]}
targets:
  - name: stock
    connection: db
    sql: {driver: sqlite, table: stock, mode: mirror, key: ean, max_removed: 100}
    fields: [{to: ean, value: $code.value}, {to: qty, value: qty, type: integer}]
