version: 1
name: report
source:
  job: {}
  request: {connection: api, path: /export}
  format: bytes
targets:
  - name: copy
    connection: out
    file: {name: log.json, format: bytes, if_exists: replace}
