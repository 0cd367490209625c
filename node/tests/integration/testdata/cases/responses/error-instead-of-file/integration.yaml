version: 1
name: report
source:
  job: {}
  request: {connection: api, path: /report.pdf}
  format: bytes
targets:
  - name: copy
    connection: out
    file: {name: '{$meta.file}', format: bytes, if_exists: replace}
