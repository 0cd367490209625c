version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: stock
    connection: db
    sql: {driver: sqlite, table: stock, mode: mirror, key: id}
    fields:
      - {to: id, value: id, type: integer}
      - {to: name, value: name}
