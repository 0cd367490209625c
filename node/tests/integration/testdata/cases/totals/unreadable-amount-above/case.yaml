about: A total is recognized although an amount above it cannot be read. An article called Total still passes.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input: "sku,qty\nA,1.25\nB,2.25\nX,1,50\nTotal,5.00\n"
    counts: {written: 2, rejected: 2}
    rejections: [{line: 4, reason: ""}, {line: 5, reason: the total of the rows above it}]
    rows:
      stock: [[A, 1.25], [B, 2.25]]
  - about: The first line is the one that cannot be parsed.
    input: "sku,qty\nX,1,50\nA,2.25\nB,2.25\nTotal,6.00\n"
    counts: {written: 2, rejected: 2}
    rejections: [{line: 2, reason: ""}, {line: 5, reason: the total of the rows above it}]
    rows:
      stock: [[A, 2.25], [B, 2.25]]
  - input: "sku,qty\nA,1.25\nX,1.o0\nB,2.25\nTotal,4.50\n"
    counts: {written: 2, rejected: 2}
    rejections: [{line: 3, reason: 1.o0}, {line: 5, reason: the total of the rows above it}]
    rows:
      stock: [[A, 1.25], [B, 2.25]]
  - about: It is less than the other amounts, so it cannot be their sum.
    input: "sku,qty\nA,1.25\nX,2.o0\nB,2.25\nTotal,3.00\n"
    counts: {written: 3, rejected: 1}
    rejections: [{line: 3, reason: 2.o0}]
    rows:
      stock: [[A, 1.25], [B, 2.25], [Total, 3]]
