version: 1
name: times
source:
  job: {}
  query: {connection: db, sql: 'SELECT * FROM visits'}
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
