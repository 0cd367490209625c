about: A filter on the sender skips a mail before its attachment is read.
runs:
  - input: {name: a.csv, text: "other\r\n1\r\n2\r\n", headers: {From: stranger@example.org}}
    counts: {skipped: 1}
  - input: {name: a.csv, text: "sku\r\nA\r\nB\r\n", headers: {From: Bob@Supplier.example}}
    counts: {written: 2}
    mails:
      - {to: ada@example.com, text: "sku\n---\nA\nB\n"}
