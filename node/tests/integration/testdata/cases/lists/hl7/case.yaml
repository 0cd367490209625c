about: Repetitions and segments are selected and sorted. Their copies retain the related segments and HL7's null, also through a script.
runs:
  - input: |
      MSH|^~\&|||||||ORU^R01|1|P|2.5
      PID|1||77^^^X^SS~4711^^^H&1.2^MR
      OBR|1||O1
      OBX|1|NM|K^Potassium||4.1
      OBX|2|TX|A^Remark||fine
      OBR|2||O2
      OBX|1|NM|GLU^Glucose||""
    counts: {written: 1}
    requests:
      - POST /r {"patient":"4711","issuer":"1.2","whole":"4711^^^H&1.2^MR","first":"Glucose","ids":["1=77","2=4711"],"results":[{"was":3,"order":"O2","value":null},{"was":1,"order":"O1","value":4.1}]}
