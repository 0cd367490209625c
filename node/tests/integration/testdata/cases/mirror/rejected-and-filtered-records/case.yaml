about: A rejected record retains its row, a filtered one loses it, and a resent record removes nothing.
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - input: "sku,qty\n1,x\n2,-1\n3,gone\n5,1\n5,2\n5,2\n"
    counts: {written: 3, skipped: 1, rejected: 2, removed: 2, repeated: 1}
    rejections: [{line: 2, reason: not a}, {line: 3, reason: qty}]
    rows:
      mirrored: [[1, 1], [2, 1], [5, 2]]
  - action: resend
    line: 2
    input: '{"sku": "1", "qty": "9"}'
    rows:
      mirrored: [[1, 9], [2, 1], [5, 2]]
