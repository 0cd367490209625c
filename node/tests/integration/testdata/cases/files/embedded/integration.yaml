version: 1
name: results
source:
  channel: {transport: file, connection: inbox}
  format: hl7
targets:
  - name: file
    connection: out
    each: "OBX[].OBX-5[]"
    allow_empty: true
    when: {field: "OBX[].OBX-2", is: equal, value: ED}
    file: {name: "{MSH-10}-{OBX[].$index}-{OBX[].OBX-5[].$index}.pdf", format: bytes}
    fields: {to: base64, value: "OBX[].OBX-5[].5"}
