about: Repeated standard segments are numbered, and only a message that is not ASCII declares its character set.
runs:
  - input: "name;value\nMüller;7\nMüller;8\nMüller;9\nMiller;5\n"
    counts: {written: 4}
    messages:
      - "MSH|^~\\&|||||20270301||ORU^R01|${any}|P|2.5||||||UNICODE UTF-8\nPID|1||||Müller\nOBX|1|NM|||7\nOBX|2|NM|||8\nOBX|3|NM|||9\nZLB|1|7\nZLB|1|8\nZLB|1|9\n"
      - "MSH|^~\\&|||||20270301||ORU^R01|${any}|P|2.5\nPID|1||||Miller\nOBX|1|NM|||5\nZLB|1|5\n"
