about: A file that lacks the final line break of its predecessor writes nothing until that is confirmed.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - input: "sku,qty\n1,100\n2,200\n3,300\n4,400\n"
    counts: {written: 4}
    rows:
      mirrored: [[1, 100], [2, 200], [3, 300], [4, 400]]
  - input: "sku,qty\n1,100\n2,200\n3,300\n4,40"
    error: confirm or decline
    removal: {reason: truncated}
  - input: "sku,qty\n1,100\n2,200\n3,30"
    error: may be truncated
    removal: {reason: truncated}
  - input: "sku,qty\n1,100\n2,200\n3,300\n4,400\n"
    counts: {written: 4}
    todo: []
  - input: "sku,qty\n1,100\n2,200\n3,3"
    error: confirm or decline
    removal: {reason: truncated}
  - action: confirm
    counts: {written: 3, removed: 1}
    rows:
      mirrored: [[1, 100], [2, 200], [3, 3]]
  - input: "sku,qty\n1,100\n2,2"
    counts: {written: 2, removed: 1}
    rows:
      mirrored: [[1, 100], [2, 2]]
