about: Each document of a result becomes a file. Invalid base64 rejects the record, and none of its files is written.
runs:
  - input: "MSH|^~\\&|LAB||||20270301||ORU^R01|M1|P|2.5\rOBX|1|NM|K||4.1\rOBX|2|ED|R||^AP^PDF^Base64^JVBERi0x\\.br\\LjQ=\rOBX|3|ED|R||^AP^PDF^Base64^AP8=\rMSH|^~\\&|LAB||||20270301||ORU^R01|M2|P|2.5\rOBX|1|NM|K||4.1\rMSH|^~\\&|LAB||||20270301||ORU^R01|M3|P|2.5\rOBX|1|NM|K||4.1\rOBX|2|ED|R||^AP^PDF^Base64^AP8=\rOBX|3|ED|R||^AP^PDF^Base64^JVBER\r"
    counts: {written: 1, skipped: 1, rejected: 1}
    rejections: [{line: 7, reason: not a complete file in base64}]
    files:
      M1-2.pdf: "%PDF-1.4"
      M1-3.pdf: !!binary AP8=
