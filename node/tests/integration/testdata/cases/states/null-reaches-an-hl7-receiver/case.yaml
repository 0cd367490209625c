about: A null becomes the HL7 null. An absent value leaves its field empty, and so does empty text by default.
runs:
  - input: |
      {"id": "1"}
      {"id": "2", "a": null}
      {"id": "3", "a": ""}
    counts: {written: 3}
    messages:
      - "MSH|${any}\nPID|1||1|||end\n"
      - "MSH|${any}\nPID|1||2|\"\"|\"\"|end\n"
      - "MSH|${any}\nPID|1||3||\"\"|end\n"
