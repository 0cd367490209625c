version: 1
name: cut
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: stock
    connection: db
    sql: {table: stock, mode: upsert, key: id}
    fields:
      - {to: id, value: id}
      - {to: n, value: n, type: integer}
