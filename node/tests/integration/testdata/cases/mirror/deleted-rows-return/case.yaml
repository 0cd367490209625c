about: Rows that were deleted manually are written again by the second run after that.
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - input: "sku,qty\n1,1\n2,1\n3,1\n4,1\n4,1\n5,1\n"
    counts: {written: 5, skipped: 1}
    rows:
      mirrored: [[1, 1], [2, 1], [3, 1], [4, 1], [5, 1]]
  - before: DELETE FROM mirrored WHERE sku IN (2, 5)
    input: "sku,qty\n1,1\n2,1\n3,1\n4,1\n4,1\n5,1\n"
    counts: {skipped: 6}
  - input: "sku,qty\n1,1\n2,1\n3,1\n4,1\n4,1\n5,1\n"
    counts: {written: 2, skipped: 4}
    rows:
      mirrored: [[1, 1], [2, 1], [3, 1], [4, 1], [5, 1]]
  - input: "sku,qty\n1,1\n2,1\n3,1\n4,1\n4,1\n5,1\n"
    counts: {skipped: 6}
