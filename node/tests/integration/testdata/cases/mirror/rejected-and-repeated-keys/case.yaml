about: Rejected new records have no row, and repeated keys share one. Neither prevents the removal.
databases: [sqlite, postgres, mariadb, mysql]
setup: |
  CREATE TABLE articles (sku varchar(20) PRIMARY KEY, qty integer, CONSTRAINT in_stock CHECK (qty >= 0));
  INSERT INTO articles VALUES ('A', 1), ('B', 1), ('C', 1)
runs:
  - input: "sku;qty\nA;2\nA;2\nB;x\nD;x\nE;-1\nA;2\n"
    counts: {written: 3, rejected: 3, removed: 1}
    rejections: [{line: 4, reason: is not a}, {line: 5, reason: is not a}, {line: 6, reason: in_stock}]
    rows: {articles: [[A, 2], [B, 1]]}
    todo: rejected_records
