version: 1
name: rates
source:
  job: {}
  request: {connection: api, path: /rates, records: "rates[]"}
targets:
  - name: file
    connection: out
    file: {name: rates.csv, format: csv}
    fields: [{to: base, value: $parent.base}, {to: code, value: code}]
  - name: copy
    connection: out
    file: {name: rates.jsonl, format: jsonl}
    unchanged: true
