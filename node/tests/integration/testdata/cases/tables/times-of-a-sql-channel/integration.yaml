version: 1
name: times
source:
  channel: {transport: sql, connection: db, sql: {mode: position, table: visits, id_column: wall}}
  zone: Europe/Berlin
  fields: [{path: code}, {path: wall, type: datetime}, {path: instant, type: datetime}]
targets:
  - name: file
    connection: out
    file: {name: visits.csv, format: csv}
    fields:
      - {to: code, value: {from: code}}
      - {to: wall, value: {from: wall}, type: datetime, quoted: true, write: 'dd.MM.yyyy HH:mm'}
      - {to: instant, value: {from: instant}, type: datetime, quoted: true, write: 'dd.MM.yyyy HH:mm'}
