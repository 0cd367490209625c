version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - group: {by: [order]}
targets:
  - name: file
    connection: out
    each: $rows[]
    file: {name: "{depot}.csv", format: csv, per: record, header: false}
    fields: [{to: n, value: "$rows[].n"}]
