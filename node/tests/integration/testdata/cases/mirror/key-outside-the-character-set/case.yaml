about: A key that its column cannot represent is rejected. No row can have it, so the removal proceeds.
databases: [mariadb, mysql]
setup: |
  CREATE TABLE articles (sku varchar(9) CHARACTER SET latin1 PRIMARY KEY, qty integer);
  INSERT INTO articles VALUES ('A', 1), ('é', 1), ('C', 1)
runs:
  - input: "sku;qty\nA;2\nж;2\né;2\n"
    counts: {written: 2, rejected: 1, removed: 1}
    rejections: [{line: 3, reason: {mariadb: Incorrect string value, mysql: Conversion from collation}}]
    rows: {articles: [[A, 2], [é, 2]]}
