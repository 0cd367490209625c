about: A CSV file without for is exact. Text that a spreadsheet would execute is rejected until for is set, but numbers, phone numbers and remarks are not.
runs:
  - input: {name: a.csv, text: "code\n-X12\n=1+1\n@SUM(A1)\n-12.5\n+49 30 1234\n+49 (30) 12-34\n-20% off!\n@anna\n-\n"}
    counts: {written: 6, rejected: 3}
    rejections:
      - {line: 2, reason: ['code: "-X12" would run as a formula', program or spreadsheet]}
      - {line: 3, reason: would run as a formula}
      - {line: 4, reason: would run as a formula}
    files: {a.csv: "code\n-12.5\n+49 30 1234\n+49 (30) 12-34\n-20% off!\n@anna\n-\n"}
  - about: The check of a long text needs no memory for each character.
    input: {name: long.csv, parts: ["code\n+", {text: xxxxxxxxxxxxxxxx, repeat: 131072}, "\n"]}
    counts: {written: 1}
    files: {long.csv: ["code\n+", {text: xxxxxxxxxxxxxxxx, repeat: 131072}, "\n"]}
  - integration: program.yaml
    input: {name: b.csv, text: "code\n-X12\n"}
    counts: {written: 1}
    files: {b.csv: "code\n-X12\n"}
