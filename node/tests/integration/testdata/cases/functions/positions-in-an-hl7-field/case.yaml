about: Positions count the leading spaces of an HL7 field, which is otherwise trimmed.
runs:
  - input: |
      MSH|^~\&|||||||ADT^A01|1|P|2.5
      PV1|1|I|  7012^B
    counts: {written: 1}
    requests: ['POST /values {"ward":"7","place":"7012"}']
