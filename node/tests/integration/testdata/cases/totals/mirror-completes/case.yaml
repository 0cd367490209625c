about: A totals row is rejected, and the mirror still removes the absent row.
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - before: INSERT INTO stock VALUES ('A', 1), ('B', 1), ('C', 1), ('Z', 1)
    input: "sku;qty\nA;1.200,5\nB;2\nC;0,25\nGesamt:;1.202,75\n"
    counts: {written: 3, rejected: 1, removed: 1}
    rejections: [{line: 5, reason: the total of the rows above it}]
    rows:
      stock: [[A, 1200.5], [B, 2], [C, 0.25]]
  - about: The label is in a cell of its own, so the row has too many.
    input: "sku;qty\nA;1\nB;2\nSumme;;3\n"
    counts: {written: 2, rejected: 1, removed: 1}
    rejections: [{line: 4, reason: the total of the rows above it}]
    rows:
      stock: [[A, 1], [B, 2]]
