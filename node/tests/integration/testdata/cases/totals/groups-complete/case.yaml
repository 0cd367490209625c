about: A totals row belongs to no group, in each file of an archive and after several batches.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input:
      name: stock.zip
      zip:
        north.csv: "sku;qty\nB;7\nB;1\nTotal;8\n"
        south.csv: ["sku;qty\n", {text: "A;2\n", repeat: 2000}, "Total;4000\n"]
    counts: {written: 2002, rejected: 2}
    rejections: [{line: 4, reason: the total of the rows above it}, {line: 2002, reason: the total of the rows above it}]
    rows:
      stock: [[A, 4000], [B, 8]]
