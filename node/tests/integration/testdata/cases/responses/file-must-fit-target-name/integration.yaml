version: 1
name: report
source:
  job: {}
  request: {connection: api, path: /export}
  format: bytes
targets:
  - name: copy
    connection: out
    file: {name: report.pdf, format: bytes, if_exists: replace}
