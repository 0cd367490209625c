about: A set ID that is mapped, and an MSH-18 that is cleared, stay as the user has chosen.
runs:
  - input: "name;value\nMüller;7\nMüller;8\n"
    counts: {written: 2}
    messages: ["MSH|^~\\&|||||20270301||ORU^R01|${any}|P|2.5\nPID|1||||Müller\nOBX|7|NM|||7\nOBX|8|NM|||8\nZLB|1|7\nZLB|1|8\n"]
