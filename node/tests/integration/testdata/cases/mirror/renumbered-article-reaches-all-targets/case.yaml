about: A record that waits for the removal reaches each other target once, and is then unchanged.
databases: [sqlite]
setup: |
  CREATE TABLE articles (sku varchar(20) PRIMARY KEY, ean varchar(13) UNIQUE);
  INSERT INTO articles VALUES ('A', '1'), ('B', '2'), ('C', '3')
runs:
  - input: {name: 1.csv, text: "sku;ean\nC2;3\nA;1\nB;2\n"}
    counts: {written: 3, removed: 1}
    rows: {articles: [[A, "1"], [B, "2"], [C2, "3"]]}
    files: {list-1.csv: "sku\nA\nB\nC2\n"}
    requests:
      - 'POST /before {"sku":"C2"}'
      - 'POST /before {"sku":"A"}'
      - 'POST /before {"sku":"B"}'
      - 'POST /after {"sku":"A"}'
      - 'POST /after {"sku":"B"}'
      - 'POST /after {"sku":"C2"}'
      - 'POST /last {"sku":"A"}'
      - 'POST /last {"sku":"B"}'
      - 'POST /last {"sku":"C2"}'
  - input: {name: 2.csv, text: "sku;ean\nC2;3\nA;1\nB;2\n"}
    counts: {skipped: 3}
