about: The first batches are written before the reader finds that the document is truncated, but no row is removed.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - input: ["[", {text: '{"sku": 10{n}, "qty": 1},', repeat: 2100}, '{"sku": 1, "q']
    state: failed
    rows:
      SELECT count(*) FROM mirrored WHERE sku < 5: [[4]]
  - input: '[{"sku": 1, "qty": 1}]'
    counts: {written: 1, removed: 2003}
    rows:
      mirrored: [[1, 1]]
