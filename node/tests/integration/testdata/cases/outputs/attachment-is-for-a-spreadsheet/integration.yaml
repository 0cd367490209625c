version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: mail
    connection: mail
    mail: {to: ann@example.org, subject: Codes, attachment: {name: codes.csv, format: csv}}
    fields: [{to: code, value: code}]
