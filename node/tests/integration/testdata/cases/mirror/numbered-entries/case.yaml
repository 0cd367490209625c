about: The names of the entries differ only in numbers, and only one of them ends with a line break.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - input: {zip: {p0.csv: "sku,qty\n1,10\n2,20\n", p1.csv: "sku,qty\n3,30\n4,40"}}
    counts: {written: 4}
    rows:
      mirrored: [[1, 10], [2, 20], [3, 30], [4, 40]]
  - input: {zip: {p0.csv: "sku,qty\n1,10\n2,20\n", p1.csv: "sku,qty\n3,30\n4,40"}}
    counts: {written: 4}
  - input: {zip: {p0.csv: "sku,qty\n1,1", p1.csv: "sku,qty\n3,30\n4,40"}}
    error: confirm or decline
    removal: {reason: truncated}
  - action: confirm
    counts: {written: 3, removed: 1}
    rows:
      mirrored: [[1, 1], [3, 30], [4, 40]]
  - input: {zip: {p0.csv: "sku,qty\n3,30\n4,40", p1.csv: "sku,qty\n1,10\n2,20\n"}}
    counts: {written: 4}
    rows:
      mirrored: [[1, 10], [2, 20], [3, 30], [4, 40]]
  - input: {zip: {p0.csv: "sku,qty\n3,30\n4,40", p1.csv: "sku,qty\n1,1"}}
    error: confirm or decline
    removal: {reason: truncated}
