about: An empty file, or one with an unreadable key, removes nothing.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - input: "sku,qty\n"
    not_removed: empty
  - input: "sku,qty\n1,1\n2,1\n3,1\nx,1\n"
    counts: {written: 3, rejected: 1}
    not_removed: unreadable_key
    rejections: [{line: 5, reason: sku}]
  - input: "sku,qty\n1,1\n2,1\n3"
    counts: {written: 2, rejected: 1}
    not_removed: unreadable_key
    rejections: [{line: 4, reason: field}]
