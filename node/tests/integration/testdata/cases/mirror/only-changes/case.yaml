about: Unchanged records retain their rows, and a removed row returns with its record.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - input: "sku,qty\n1,1\n2,1\n3,1\n4,1\n"
    counts: {written: 4}
  - input: "sku,qty\n1,1\n2,1\n3,2\n"
    counts: {written: 1, skipped: 2, removed: 1}
    rows:
      mirrored: [[1, 1], [2, 1], [3, 2]]
  - input: "sku,qty\n1,1\n2,1\n3,2\n4,1\n"
    counts: {written: 1, skipped: 3}
    rows:
      mirrored: [[1, 1], [2, 1], [3, 2], [4, 1]]
  - input: "sku,qty\n1,1\n2,1\n3,2\n4,0\n"
    counts: {skipped: 4, removed: 1}
    rows:
      mirrored: [[1, 1], [2, 1], [3, 2]]
  - input: "sku,qty\n1,1\n2,1\n3,2\n4,1\n"
    counts: {written: 1, skipped: 3}
    rows:
      mirrored: [[1, 1], [2, 1], [3, 2], [4, 1]]
