about: The header of an HL7 message is not compared unless it is used, and an HL7 null differs from an empty field.
runs:
  - input: "MSH|^~\\&|A|B|C|D|20270101||ADT^A08|M1|P|2.5\rPID|1||7||Doe\r"
    counts: {written: 1}
    requests: ['POST /patients {"id":"7","name":"Doe"}']
  - input: "MSH|^~\\&|A|B|C|D|20270102||ADT^A08|M2|P|2.5\rPID|1||7||Doe\r"
    counts: {skipped: 1}
  - input: "MSH|^~\\&|A|B|C|D|20270103||ADT^A08|M3|P|2.5\rPID|1||7||Roe\r"
    counts: {written: 1}
    requests: ['POST /patients {"id":"7","name":"Roe"}']
  - integration: listed.yaml
    input: "MSH|^~\\&|A|B|C|D|20270104||ADT^A08|M4|P|2.5\rPID|1||7||^Ann\r"
    counts: {written: 1}
    requests: ['POST /patients {"id":"7"}']
  - input: "MSH|^~\\&|A|B|C|D|20270105||ADT^A08|M5|P|2.5\rPID|1||7||^Bea\r"
    counts: {skipped: 1}
  - input: "MSH|^~\\&|A|B|C|D|20270106||ADT^A08|M6|P|2.5\rPID|1||7||\"\"^Bea\r"
    counts: {written: 1}
    requests: ['POST /patients {"id":"7","name":null}']
