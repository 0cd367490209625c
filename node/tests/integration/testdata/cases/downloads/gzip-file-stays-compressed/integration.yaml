version: 1
name: downloads
source:
  job: {}
  request: {connection: api, path: /dump.csv.gz}
  format: bytes
targets:
  - name: copy
    connection: out
    file: {name: dump.csv.gz, format: bytes, per: record, if_exists: replace}
