version: 1
name: mark
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: orders
    connection: db
    sql: {driver: sqlite, table: orders, mode: update, key: [id]}
    fields:
      - {to: id, value: id, type: integer}
      - {to: state, value: state}
