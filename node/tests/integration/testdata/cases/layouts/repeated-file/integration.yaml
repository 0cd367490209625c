version: 1
name: payments
source:
  channel: {transport: file, connection: inbox}
  format: fixed
  records: entry[]
  layout:
    - {name: head, starts: "1", once: true, columns: [{name: file, width: 1}]}
    - {name: entry, starts: "6", columns: [{name: amount, width: 3, decimals: 0}]}
    - {name: end, starts: "9", once: true, columns: [{name: sum, width: 4, total: {op: sum, from: entry.amount}}]}
steps:
  - changed: {key: [$parent.head.file, $parent.end.sum, $meta.line]}
targets:
  - name: table
    connection: db
    sql: {driver: sqlite, table: payments, mode: insert}
    fields: [{to: amount, value: amount, type: integer}]
