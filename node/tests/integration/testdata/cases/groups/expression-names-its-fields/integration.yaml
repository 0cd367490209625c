version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - group: {by: [order]}
targets:
  - name: api
    connection: api
    http: {method: POST}
    fields: [{to: json.text, value: {expression: "Object.values(record).join()"}}]
