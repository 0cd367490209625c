about: A totals row that a filter excludes is skipped. One that passes the filter is still rejected.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty integer)
runs:
  - input: "sku;qty\nA;7\nB;1\nTotal;8\n"
    counts: {written: 2, skipped: 1}
    rows:
      stock: [[A, 7], [B, 1]]
  - input: "sku;qty\nA;5\nB;4\nSumme;9\n"
    counts: {written: 2, rejected: 1}
    rejections: [{line: 4, reason: the total of the rows above it}]
    rows:
      stock: [[A, 5], [B, 4]]
