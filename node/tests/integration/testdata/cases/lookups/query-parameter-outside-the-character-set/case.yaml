about: Another condition of a query could match such a key, so only its record is rejected.
databases: [mariadb, mysql]
setup: |
  CREATE TABLE names (code varchar(9) CHARACTER SET latin1 PRIMARY KEY, name varchar(9));
  INSERT INTO names VALUES ('A', 'first'), ('b', 'second'), ('é', 'third'), ('d', 'fourth');
  CREATE TABLE articles (sku varchar(9) CHARACTER SET utf8mb4, name varchar(9))
runs:
  - input: "sku;qty\nA;1\nж;1\n"
    counts: {written: 1, rejected: 1}
    rejections: [{line: 3, reason: {mariadb: Illegal mix, mysql: Conversion from collation}}]
    rows: {articles: [[A, first]]}
