version: 1
name: hl7
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - group: {by: [name]}
targets:
  - name: results
    connection: lab
    hl7: {}
    example: |
      MSH|^~\&|||||||ORU^R01|1|P|2.5
      PID|1
      OBX|1|NM
      ZLB|1
    fields:
      - {to: MSH-7, value: {constant: "20270301"}}
      - {to: PID-5, value: name}
      - {to: "OBX[].OBX-5", value: "$rows[].value"}
      - {to: "ZLB[].ZLB-2", value: "$rows[].value"}
