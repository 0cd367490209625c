about: Each entry is compared with its predecessor, and an empty one prevents the removal.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - input: {zip: {a-1.csv: "sku,qty\n1,10\n2,20\n", b-1.csv: "sku,qty\n3,30\n4,40"}}
    counts: {written: 4}
    rows:
      mirrored: [[1, 10], [2, 20], [3, 30], [4, 40]]
  - input: {zip: {a-2.csv: "sku,qty\n1,10\n2,20\n", b-2.csv: "sku,qty\n3,30\n4,40"}}
    counts: {written: 4}
  - input: {zip: {a-3.csv: "sku,qty\n1,10\n2,20\n", b-3.csv: ""}}
    counts: {written: 2}
    not_removed: empty
  - input: {zip: {a-4.csv: "sku,qty\n1,10\n2,20\n", b-4.csv: "sku,qty\n"}}
    counts: {written: 2}
    not_removed: empty
  - input: {zip: {a-5.csv: "sku,qty\n1,1", b-5.csv: "sku,qty\n3,30\n4,40"}}
    error: confirm or decline
    removal: {reason: truncated}
