about: A TEXT key needs no index of its own for the removal.
databases: [mariadb, mysql]
setup: |
  CREATE TABLE articles (sku text NOT NULL, qty integer, UNIQUE (sku(20)));
  INSERT INTO articles VALUES ('A', 1), ('b', 1), ('C', 1)
runs:
  - input: "sku;qty\nA;2\nB;2\n"
    counts: {written: 2, removed: 1}
    rows: {articles: [[A, 2], [b, 2]]}
