about: A record that conflicts with a row that its run removes or changes is written afterwards. Other conflicts are rejected.
databases: [sqlite, postgres, mariadb, mysql]
setup: |
  CREATE TABLE articles (sku varchar(20) PRIMARY KEY, ean varchar(13) UNIQUE);
  INSERT INTO articles VALUES ('A', '1'), ('B', '2'), ('C', '3')
runs:
  - input: "sku;ean\nA;1\nC2;3\nB;2\n"
    counts: {written: 3, removed: 1}
    rows: {articles: [[A, "1"], [B, "2"], [C2, "3"]]}
    todo: []
  - about: Each takes the EAN of the next.
    input: "sku;ean\nA;2\nB;3\nD;4\n"
    counts: {written: 3, removed: 1}
    rows: {articles: [[A, "2"], [B, "3"], [D, "4"]]}
  - about: The removal waits for a confirmation.
    input: "sku;ean\nA2;2\nB2;3\nD;4\n"
    error: lacks 2 of the 3 rows
    todo: removal
  - action: confirm
    rows: {articles: [[A2, "2"], [B2, "3"], [D, "4"]]}
    todo: []
  - about: The first record of E must not overwrite the second.
    input: "sku;ean\nA2;2\nB2;3\nE;4\nE;5\nF;2\n"
    counts: {written: 3, rejected: 2, removed: 1, repeated: 1}
    rejections: [{line: 4, reason: {sqlite: UNIQUE, postgres: duplicate key, mariadb: unique column}}, {line: 6, reason: {sqlite: UNIQUE, postgres: duplicate key, mariadb: unique column}}]
    rows: {articles: [[A2, "2"], [B2, "3"], [E, "5"]]}
