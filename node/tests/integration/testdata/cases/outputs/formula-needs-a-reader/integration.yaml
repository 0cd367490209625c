version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: file
    connection: out
    file: {name: "{$meta.stem}.csv", format: csv}
    fields: [{to: code, value: code}]
