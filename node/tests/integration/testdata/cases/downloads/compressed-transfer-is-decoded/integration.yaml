version: 1
name: downloads
source:
  job: {}
  request: {connection: api, path: /dump.csv}
  format: bytes
targets:
  - name: copy
    connection: out
    file: {name: dump.csv, format: bytes, per: record, if_exists: replace}
