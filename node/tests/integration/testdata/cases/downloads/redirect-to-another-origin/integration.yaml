version: 1
name: downloads
source:
  job: {}
  request: {connection: api, path: /export/prices.csv}
  format: bytes
targets:
  - name: copy
    connection: out
    file: {name: prices.csv, format: bytes, per: record, if_exists: replace}
