about: Without a decimal mark, 38.297 is a fraction if other values of its file show the point.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input: "sku,qty\nA,37.56\nB,38.297\nC,1.5\n"
    counts: {written: 3}
    rows:
      stock: [[A, 37.56], [B, 38.297], [C, 1.5]]
  - about: An earlier file confirms nothing.
    input: "sku,qty\nD,1.250\nC,2\n"
    counts: {written: 1, rejected: 1}
    rejections: [{line: 2, reason: ambiguous}]
    rows:
      stock: [[A, 37.56], [B, 38.297], [C, 2]]
  - about: A contradiction leaves the value ambiguous.
    input: "sku;qty\nA;2.5\nE;1.250\nF;2,5\n"
    counts: {written: 1, rejected: 2}
    rejections: [{line: 3, reason: ambiguous}, {line: 4, reason: decimal mark}]
    rows:
      stock: [[A, 2.5], [B, 38.297], [C, 2]]
