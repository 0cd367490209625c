about: An article called Total is a record. If it happens to have the sum, a resend delivers it.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input: "sku;qty\nA;1\nB;2\nTotal;4\n"
    counts: {written: 3}
    rows:
      stock: [[A, 1], [B, 2], [Total, 4]]
  - input: "sku;qty\nA;2\nB;3\nTotal;5\n"
    counts: {written: 2, rejected: 1}
    rejections: [{line: 4, reason: the total of the rows above it}]
    rows:
      stock: [[A, 2], [B, 3], [Total, 4]]
  - action: resend
    line: 4
    rows:
      stock: [[A, 2], [B, 3], [Total, 5]]
