version: 1
name: hl7
source:
  channel: {transport: file, connection: inbox}
  format: hl7
targets:
  - name: lab
    connection: lab
    hl7: {}
