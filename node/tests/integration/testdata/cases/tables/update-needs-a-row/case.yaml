about: An update changes every row with the key, and rejects a record without one, although as many rows match as there are records.
setup: |
  CREATE TABLE bins (sku varchar(8), place text NOT NULL, qty integer);
  INSERT INTO bins VALUES ('A', 'x', 1), ('A', 'y', 1), ('B', 'z', 2)
runs:
  - input: |
      sku;qty
      A;5
      C;9
      B;2
    counts: {written: 2, rejected: 1}
    rejections:
      - {line: 3, reason: 'no row with sku = "C"'}
    rows:
      bins: [[A, x, 5], [A, y, 5], [B, z, 2]]
