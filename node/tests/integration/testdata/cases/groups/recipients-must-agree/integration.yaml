version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - group: {by: [name]}
targets:
  - name: mail
    connection: mail
    each: $rows[]
    mail: {to: "{email}", subject: Invoices, attachment: {name: invoices.jsonl, format: jsonl, per: record}}
    fields: [{to: invoice, value: "$rows[].invoice"}]
