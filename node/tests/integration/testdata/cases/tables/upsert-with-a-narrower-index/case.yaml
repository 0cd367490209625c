about: In MySQL, a unique index on a part of the key finds its row too. A row with another key is never replaced.
databases: [mariadb]
setup: |
  CREATE TABLE stock (sku varchar(8) UNIQUE, qty integer);
  INSERT INTO stock VALUES ('A', 1), ('B', 1)
runs:
  - input: "sku;qty\nA;1\nB;2\nC;3\n"
    counts: {written: 2, rejected: 1}
    rejections:
      - {line: 3, reason: a row with another key}
    rows:
      stock: [[A, 1], [B, 1], [C, 3]]
