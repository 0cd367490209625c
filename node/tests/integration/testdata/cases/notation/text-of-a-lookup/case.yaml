about: The rows of a lookup are checked too, and one mistyped row counts once.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
source_setup: |
  CREATE TABLE weights (sku varchar(20), kg varchar(20));
  INSERT INTO weights VALUES ('A', '2.375'), ('B', '2.5'), ('C', '4')
runs:
  - input: "sku\nA\nB\n"
    error: ['the lookup "weight"', '"2.375" could be misread']
  - input: "sku\nB\nB\nC\n"
    counts: {written: 1, rejected: 2}
    rejections: [{line: 2, reason: decimal comma}, {line: 3, reason: decimal comma}]
    rows:
      stock: [[C, 4]]
