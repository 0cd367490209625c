version: 1
name: notices
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: notices
    connection: api
    http: {method: POST, path: /notices}
    fields:
      - {to: json.topic, value: topic}
