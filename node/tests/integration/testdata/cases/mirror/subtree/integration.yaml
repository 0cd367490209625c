version: 1
name: tree
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: tree
    connection: db
    sql: {driver: postgres, table: tree, mode: mirror, key: id, max_removed: 100}
    fields:
      - {to: id, value: id, type: integer}
      - {to: parent, value: parent, type: integer}
