about: A CSV attachment is written for a spreadsheet by default.
runs:
  - input: "code\n-X12\n-12.5\n"
    counts: {written: 2}
    mails: [{to: [ann@example.org], attachments: {codes.csv: "\uFEFFcode\r\n'-X12\r\n-12.5\r\n"}}]
