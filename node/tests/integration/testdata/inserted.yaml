version: 1
name: inserted
source:
  channel: {transport: file, connection: inbox, file: {pattern: '*.csv', settle: 0s, every: 100ms}}
  format: csv
  fields: [{path: id, type: integer}]
targets:
  - name: table
    connection: proxied
    sql: {driver: postgres, table: inserted, mode: insert}
    fields:
      - {to: id, value: {from: id}, type: integer}
