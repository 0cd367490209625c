about: A key that its column cannot represent has no match, in a batch and alone.
databases: [mariadb, mysql]
setup: |
  CREATE TABLE names (code varchar(9) CHARACTER SET latin1 PRIMARY KEY, name varchar(9));
  INSERT INTO names VALUES ('A', 'first'), ('b', 'second'), ('é', 'third'), ('d', 'fourth');
  CREATE TABLE articles (sku varchar(9) CHARACTER SET utf8mb4, name varchar(9))
runs:
  - input: "sku;qty\nA;1\nb;1\nж;1\né;1\nd;1\n"
    counts: {written: 5}
    rows: {articles: [[A, first], [b, second], [ж, null], [é, third], [d, fourth]]}
  - before: DELETE FROM articles
    input: "sku;qty\nю;1\n"
    counts: {written: 1}
    rows: {articles: [[ю, null]]}
