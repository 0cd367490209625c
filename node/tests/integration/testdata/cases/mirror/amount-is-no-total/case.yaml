about: The amount of an order, and a count that equals its lines, do not make its list partial.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE)
  - INSERT INTO mirrored VALUES (1), (2), (3), (4)
runs:
  - input: '{"order": "A-1", "total": 195.00, "lines": [{"sku": 1}, {"sku": 2}, {"sku": 3}]}'
    counts: {written: 3, removed: 1}
    rows:
      mirrored: [[1], [2], [3]]
  - input: '{"total": 195, "lines": [{"sku": 1}, {"sku": 2}]}'
    counts: {written: 2, removed: 1}
    rows:
      mirrored: [[1], [2]]
  - input: '{"count": 1, "errors": [], "lines": [{"sku": 1}]}'
    counts: {written: 1, removed: 1}
    rows:
      mirrored: [[1]]
