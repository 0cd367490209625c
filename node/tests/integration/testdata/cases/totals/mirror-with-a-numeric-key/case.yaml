about: A total whose label or empty cell is no valid key does not prevent a removal.
setup: CREATE TABLE stock (sku integer PRIMARY KEY, qty numeric(12,3))
runs:
  - before: INSERT INTO stock VALUES (1, 1), (2, 1), (8, 1)
    input: "sku;name;qty\n1;Bolt;4\n2;Nut;2\nTotal;;6\n"
    counts: {written: 2, rejected: 1, removed: 1}
    rejections: [{line: 4, reason: the total of the rows above it}]
    rows:
      stock: [[1, 4], [2, 2]]
  - before: INSERT INTO stock VALUES (9, 1)
    input: "sku;name;qty\n1;Bolt;5\n2;Nut;2\n;Total;7\n"
    counts: {written: 2, rejected: 1, removed: 1}
    rejections: [{line: 4, reason: the total of the rows above it}]
    rows:
      stock: [[1, 5], [2, 2]]
