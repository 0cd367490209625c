about: A file has the same set IDs and character set as a message that is sent.
runs:
  - input: "name;value\nMüller;7\nMüller;8\n"
    counts: {written: 2}
    files: {results.hl7: "MSH|^~\\&|||||20270301||ORU^R01|${any}|P|2.5||||||UNICODE UTF-8\rPID|1||||Müller\rOBX|1|NM|||7\rOBX|2|NM|||8\rZLB|1|7\rZLB|1|8\r"}
