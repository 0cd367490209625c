about: A rejected record whose key is empty, or whose line is damaged, may be that of any row, so none is removed.
setup: |
  CREATE TABLE articles (sku varchar(20) PRIMARY KEY, qty integer);
  INSERT INTO articles VALUES ('A', 1), ('B', 1), ('C', 1)
runs:
  - input: "sku;qty\nA;1\n;1\nC;1\n"
    counts: {written: 2, rejected: 1}
    rejections: [{line: 3, reason: a value is required}]
    not_removed: unreadable_key
    todo: [not_removed, rejected_records]
  - input: "sku;qty\nA;1\nB;1;1\nC;1\n"
    counts: {written: 2, rejected: 1}
    rejections: [{line: 3, reason: has 3 fields}]
    not_removed: unreadable_key
    todo: [not_removed, rejected_records]
