version: 1
name: patients
source:
  channel: {transport: file, connection: inbox}
  format: hl7
steps:
  - changed: {key: PID-3.1}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /patients}
    fields: [{to: json.id, value: PID-3.1}, {to: json.name, value: PID-5.1}]
