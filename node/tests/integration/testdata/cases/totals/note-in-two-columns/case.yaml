about: A total without an empty cell is recognized above a note or a repeated header.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(40) PRIMARY KEY, qty numeric(12,3))
runs:
  - input: "sku,qty\nA,1.25\nB,2.25\nTotal,3.50\nAll prices are net,\nSource: finance,\n"
    counts: {written: 2, rejected: 3}
    rejections: [{line: 4, reason: the total of the rows above it}, {line: 5, reason: a remark}, {line: 6, reason: a remark}]
    rows:
      stock: [[A, 1.25], [B, 2.25]]
  - about: The note lacks a column, and is in the next batch.
    input: ["sku,qty\n", {text: "A,1\n", repeat: 998}, "B,2\nTotal,1000\n\nSource: finance department\n"]
    counts: {written: 999, rejected: 2}
    rejections: [{line: 1001, reason: the total of the rows above it}, {line: 1003, reason: a remark}]
    rows:
      stock: [[A, 1], [B, 2]]
  - about: Two files were joined.
    input: "sku,qty\nA,1\nB,2\nTotal,3\nsku,qty\nC,4\nTotal,4\n"
    counts: {written: 3, skipped: 1, rejected: 2}
    rejections: [{line: 4, reason: the total of the rows above it}, {line: 7, reason: the total of the rows above it}]
    rows:
      stock: [[A, 1], [B, 2], [C, 4]]
  - about: Without a total, a long name without an amount is a record.
    input: "sku,qty\nA,1\nB,2\nC,4\nTotal,9\nLarge desk lamp,\n"
    counts: {written: 5}
    rows:
      stock: [[A, 1], [B, 2], [C, 4], [Total, 9], [Large desk lamp, null]]
