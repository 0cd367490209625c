about: A single typing error rejects only its record, if the comma is confirmed or nothing could be misread.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input: "sku;qty\nA;1.250\nB;2.5\nC;0,75\n"
    counts: {written: 2, rejected: 1}
    rejections: [{line: 3, reason: is not a number with a decimal comma}]
    rows:
      stock: [[A, 1250], [C, 0.75]]
  - input: "sku;qty\nA;4\nD;3.5\n"
    counts: {written: 1, rejected: 1}
    rejections: [{line: 3, reason: is not a number with a decimal comma}]
    rows:
      stock: [[A, 4], [C, 0.75]]
