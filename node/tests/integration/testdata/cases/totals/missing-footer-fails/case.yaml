about: With skip_last, a file without its footer changes nothing, also if it has several batches.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input: "sku;qty\nA;1\nB;2\nC;4\nTotal;7\n"
    counts: {written: 3, skipped: 1}
    rows:
      stock: [[A, 1], [B, 2], [C, 4]]
  - input: "sku;qty\nA;5\nB;2\nC;4\n"
    error: [line 4 looks like a record, source.footer]
  - input: ["sku;qty\n", {text: "N{n};1\n", repeat: 2500}]
    error: line 2501 looks like a record
  - about: The file is cut inside a record.
    input: "sku;qty\nA;5\nB;2\nC"
    error: line 4 looks like a record
  - input: "sku;qty\nA;5\nB;2\nC;4\nExported on 1 March\n"
    counts: {written: 3, skipped: 1}
    rows:
      stock: [[A, 5], [B, 2], [C, 4]]
  - about: The last record cannot be decoded, which does not make it a remark.
    input: {text: "sku;qty\nA;5\nB;2\nC;4\nGrün und blau;4\n", charset: windows-1252}
    error: line 5 looks like a record
