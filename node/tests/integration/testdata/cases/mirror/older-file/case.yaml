about: The resend of an older file writes and removes nothing.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - before: ALTER TABLE mirrored RENAME COLUMN qty TO other
    input: "sku,qty\n1,-1\n2,x\n"
    state: failed
  - before: ALTER TABLE mirrored RENAME COLUMN other TO qty
    input: "sku,qty\n1,1\n2,1\n3,1\n5,1\n"
    counts: {written: 4, removed: 1}
    rows:
      mirrored: [[1, 1], [2, 1], [3, 1], [5, 1]]
  - action: resend
    input: "sku,qty\n1,9\n2,9\n4,9\n"
    state: refused
    error: 3 records were held back
    not_removed: outdated
    rows:
      mirrored: [[1, 1], [2, 1], [3, 1], [5, 1]]
