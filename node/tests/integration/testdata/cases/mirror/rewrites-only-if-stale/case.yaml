about: A rewrite undoes a manual edit, which shows that only a resend causes one.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - input: "sku,qty\n1,1\n2,1\n3,1\n"
    counts: {written: 3, removed: 1}
    rows:
      mirrored: [[1, 1], [2, 1], [3, 1]]
  - before: UPDATE mirrored SET qty = 7 WHERE sku = 1
    input: "sku,qty\n1,1\n2,-1\n3,1\n"
    counts: {skipped: 2, rejected: 1}
    rejections: [{line: 3, reason: CHECK}]
  - action: resend
    line: 3
    input: '{"sku": "2", "qty": "9"}'
    rows:
      mirrored: [[1, 7], [2, 9], [3, 1]]
  - input: "sku,qty\n1,1\n2,9\n3,-1\n4,4\n"
    counts: {written: 1, skipped: 2, rejected: 1}
    rejections: [{line: 4, reason: CHECK}]
    rows:
      mirrored: [[1, 1], [2, 9], [3, 1], [4, 4]]
