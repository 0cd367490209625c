about: A record passes if only the table's key has changed, which the step does not compare.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - input: "id,sku,qty\na,1,1\nb,2,1\nc,3,1\n"
    counts: {written: 3, removed: 1}
    rows:
      mirrored: [[1, 1], [2, 1], [3, 1]]
  - input: "id,sku,qty\na,1,1\nb,2,1\nc,9,1\n"
    counts: {written: 1, skipped: 2, removed: 1}
    rows:
      mirrored: [[1, 1], [2, 1], [9, 1]]
