about: The messages of a group must agree in the HL7 fields that are read once.
runs:
  - input:
      - "MSH|^~\\&|A|B|C|D|20270301||ADT^A08|1|P|2.5\rPID|1||7||Roe^Ann\r"
      - "MSH|^~\\&|A|B|C|D|20270301||ADT^A08|2|P|2.5\rPID|2||7||Roe^Ann\r"
      - "MSH|^~\\&|A|B|C|D|20270301||ADT^A08|3|P|2.5\rPID|1||8||Poe^Bob\r"
      - "MSH|^~\\&|A|B|C|D|20270301||ADT^A08|4|P|2.5\rPID|1||8||Doe^Bob\r"
    counts: {written: 2, rejected: 2}
    rejections: [{line: 7, reason: "PID-5.1: the records of the group differ"}]
    requests: ['POST / {"name":"Roe","n":"2"}']
