about: The payload of a job is judged like a file.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE)
  - INSERT INTO mirrored VALUES (1), (2), (3), (4)
runs:
  - input: '{"has_more": true, "items": [{"sku": 1}]}'
    error: has_more is true
  - input: '{"has_more": false, "items": [{"sku": 1}]}'
    counts: {written: 1, removed: 3}
    rows:
      mirrored: [[1]]
