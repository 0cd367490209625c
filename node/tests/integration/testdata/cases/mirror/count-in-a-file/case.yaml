about: A higher count in a file that is no page makes a mirror ask before a removal.
databases: [sqlite]
setup: CREATE TABLE items (sku integer PRIMARY KEY)
runs:
  - input: '{"count": 57, "items": [{"sku": 1}, {"sku": 2}, {"sku": 3}, {"sku": 4}]}'
    counts: {written: 4}
    rows: {items: [[1], [2], [3], [4]]}
  - input: '{"count": 57, "items": [{"sku": 1}, {"sku": 2}, {"sku": 3}]}'
    error: may be incomplete (count is 57)
    removal: {reason: too_many, absent: 1}
  - action: confirm
    todo: []
    rows: {items: [[1], [2], [3]]}
