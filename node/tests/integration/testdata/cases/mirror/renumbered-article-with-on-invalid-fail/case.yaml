about: With on_invalid fail, a renumbered article is written, and a lasting conflict fails the run without a removal.
setup: |
  CREATE TABLE articles (sku varchar(20) PRIMARY KEY, ean varchar(13) UNIQUE);
  INSERT INTO articles VALUES ('A', '1'), ('B', '2'), ('C', '3')
runs:
  - input: "sku;ean\nA;1\nC2;3\nB;2\n"
    counts: {written: 3, removed: 1}
    rows: {articles: [[A, "1"], [B, "2"], [C2, "3"]]}
  - input: "sku;ean\nA;1\nB;2\nD;1\n"
    error: [line 4, {sqlite: UNIQUE, postgres: duplicate key, mariadb: unique column}]
