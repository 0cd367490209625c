about: Each document of a result becomes a file. An incomplete one rejects the record, and none of its files is written.
runs:
  - input: "MSH|^~\\&|LAB||||20270301||ORU^R01|M1|P|2.5\rOBX|1|NM|K||4.1\rOBX|2|ED|R||^AP^PDF^Base64^JVBERi0x\\.br\\LjQgQSAlJUVPRg==~^AP^PDF^Base64^JVBERi0xLjQgQiAlJUVPRg==\rMSH|^~\\&|LAB||||20270301||ORU^R01|M2|P|2.5\rOBX|1|NM|K||4.1\rMSH|^~\\&|LAB||||20270301||ORU^R01|M3|P|2.5\rOBX|1|NM|K||4.1\rOBX|2|ED|R||^AP^PDF^Base64^JVBERi0xLjQgQSAlJUVPRg==\rOBX|3|ED|R||^AP^PDF^Base64^JVBER\r"
    counts: {written: 1, skipped: 1, rejected: 1}
    rejections: [{line: 6, reason: not a complete file in base64}]
    files:
      M1-2-1.pdf: "%PDF-1.4 A %%EOF"
      M1-2-2.pdf: "%PDF-1.4 B %%EOF"
  - about: Hexadecimal text and the first part of a document are valid base64
    input: "MSH|^~\\&|LAB||||20270301||ORU^R01|M4|P|2.5\rOBX|1|NM|K||4.1\rOBX|2|ED|R||^AP^PDF^Hex^255044462d312e342041202525454f46\rMSH|^~\\&|LAB||||20270301||ORU^R01|M5|P|2.5\rOBX|1|NM|K||4.1\rOBX|2|ED|R||^AP^PDF^Base64^JVBERi0xLjQg\rMSH|^~\\&|LAB||||20270301||ORU^R01|M6|P|2.5\rOBX|1|NM|K||4.1\rOBX|2|ED|R||^AP^PDF^Base64^JVBERi0xLjQgQSAlJUVPRg==\r"
    counts: {written: 1, rejected: 2}
    rejections: [{line: 1, reason: not a complete file in base64}, {line: 4, reason: would not be a complete PDF document}]
    files: {M6-2-1.pdf: "%PDF-1.4 A %%EOF"}
