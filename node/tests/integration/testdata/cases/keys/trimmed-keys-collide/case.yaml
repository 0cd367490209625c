about: Two keys that differ only in spaces do not become one row, also not by a resend. With exact, both are copied.
databases: [sqlite, postgres]
source_setup: |
  CREATE TABLE stock (sku varchar(9) PRIMARY KEY, qty integer);
  INSERT INTO stock VALUES ('A', 1), ('A ', 2), ('B ', 3)
setup: CREATE TABLE stock (sku varchar(9) PRIMARY KEY, qty integer)
runs:
  - counts: {written: 2, rejected: 1}
    rejections: [{line: 2, reason: ['the key sku = "A " differs from that of an earlier record', set exact on sku]}]
    rows: {stock: [[A, 1], [B, 3]]}
  - action: resend
    line: 2
    state: refused
    error: set exact on sku
  - integration: exact.yaml
    action: resend
    line: 2
    rows: {stock: [[A, 1], ["A ", 2], [B, 3]]}
