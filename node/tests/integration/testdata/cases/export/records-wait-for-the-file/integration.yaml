version: 1
name: archive
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: file
    connection: out
    file: {name: 'archive-{$meta.stem}.csv', format: csv}
    fields: [{to: id, value: id}]
  - name: table
    connection: db
    sql: {driver: sqlite, table: archived, mode: insert}
    fields: [{to: id, value: id, type: integer}, {to: note, value: note}, {to: amount, value: amount, type: integer}]
