version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
  fields: [id, {path: a, optional: true}]
targets:
  - name: lab
    connection: lab
    hl7: {}
    example: |
      MSH|^~\&|HIS|A|LAB|B|20270301||ADT^A08|1|P|2.5
      PID|1||0|x|x|end
    fields:
      - {to: PID-3, value: id}
      - {to: PID-4, value: a}
      - {to: PID-5, value: a, on_empty: null}
