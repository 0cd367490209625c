about: A mirror finds the row of a record that is rejected as a total also if a step computes its key.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - before: INSERT INTO stock VALUES ('A', 1), ('B', 1), ('TOTAL', 9), ('Z', 1)
    input: "sku;qty\nA;1\nB;2\nTotal;3\n"
    counts: {written: 2, rejected: 1, removed: 1}
    rejections: [{line: 4, reason: the total of the rows above it}]
    rows:
      stock: [[A, 1], [B, 2], [TOTAL, 9]]
