about: The rows that a wrong file has added must not let it pass the second time.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - input: "sku,qty\n5,1\n6,1\n7,1\n8,1\n9,1\n"
    error: confirm or decline
    removal: {reason: too_many, absent: 4}
    rows:
      SELECT sku FROM mirrored: [[1], [2], [3], [4], [5], [6], [7], [8], [9]]
  - action: decline
    todo: []
  - input: "sku,qty\n5,1\n6,1\n7,1\n8,1\n9,1\n"
    error: confirm or decline
    removal: {reason: too_many, absent: 4}
  - action: decline
    todo: []
