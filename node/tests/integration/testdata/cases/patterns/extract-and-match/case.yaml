about: A pattern selects records and extracts values, which retain the source's notation. Differing matches and too many reject the record.
runs:
  - input:
      - |
        code;text
        ÖS1;INV-17: 1,50 EUR and 2,25 EUR, see INV-17
        DE2;INV-17 replaces INV-16
        DE3;TEST INV-1
        de4;INV-1
        ;INV-1
        DE5;9,00 EUR
      - "DE6;"
      - {text: "INV-1 ", repeat: 10001}
      - "\n"
    counts: {written: 2, skipped: 3, rejected: 2}
    rejections:
      - {line: 3, reason: 'both "17" and "16"'}
      - {line: 8, reason: more than 10000 matches}
    requests:
      - POST /r {"invoice":"17","last":2.25}
      - POST /r {"last":9}
