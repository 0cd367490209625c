about: A path with [] after a field has one value for each repetition that is not empty.
runs:
  - input: "MSH|^~\\&|||||||ADT^A01|1|P|2.5\nPID|1||11^^^H&7~~22^^^K&8||Lee\nOBR|1||O1\nOBX|1||T1||a^x~b^y\nOBR|2||O2\nOBX|1||T2||c\n"
    counts: {written: 1}
    requests:
      - 'POST /numbers {"id":"11","issuer":"7","name":"Lee"}'
      - 'POST /numbers {"id":"22","issuer":"8","name":"Lee"}'
      - 'POST /patients {"ids":["11","22"],"count":2,"all":"11^^^H&7 22^^^K&8"}'
      - 'POST /findings {"test":"T1","code":"a","order":"O1"}'
      - 'POST /findings {"test":"T1","code":"b","order":"O1"}'
      - 'POST /findings {"test":"T2","code":"c","order":"O2"}'
  - input: "MSH|^~\\&|||||||ADT^A01|2|P|2.5\nPID|1||||Kim\nOBR|1||O3\n"
    counts: {written: 1}
    requests: ['POST /patients {"ids":[],"count":0}']
