about: A total whose label cannot be looked up does not prevent a removal.
setup:
  - CREATE TABLE articles (id integer PRIMARY KEY, sku varchar(20))
  - INSERT INTO articles VALUES (1, 'A'), (2, 'B')
  - CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty integer)
runs:
  - before: INSERT INTO stock VALUES ('A', 1), ('B', 1), ('Z', 1)
    input: "id;qty\n1;4\n2;2\nTotal;6\n"
    counts: {written: 2, rejected: 1, removed: 1}
    rejections: [{line: 4, reason: the total of the rows above it}]
    rows:
      stock: [[A, 4], [B, 2]]
