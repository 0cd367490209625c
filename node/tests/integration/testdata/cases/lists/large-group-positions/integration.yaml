version: 1
name: lists
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - group: {by: [order]}
targets:
  - name: file
    connection: out
    each: "$rows[]"
    file: {name: "{order}.csv", format: csv, per: record}
    fields: [{to: place, value: "$rows[].$index"}]
