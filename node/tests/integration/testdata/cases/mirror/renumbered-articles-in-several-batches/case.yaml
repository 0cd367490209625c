about: The records of several batches wait for the removal.
databases: [sqlite, postgres, mariadb, mysql]
setup: CREATE TABLE articles (sku varchar(20) PRIMARY KEY, ean varchar(13) UNIQUE)
runs:
  - input:
      - "sku;ean\n"
      - {text: "A{n};{n}\n", from: 1, repeat: 3500}
    counts: {written: 3500}
    rows: {"SELECT SUBSTR(sku, 1, 1), COUNT(*) FROM articles GROUP BY 1": [[A, 3500]]}
  - input:
      - "sku;ean\n"
      - {text: "A{n};{n}\n", from: 1, repeat: 950}
      - {text: "B{n};{n}\n", from: 951, repeat: 100}
      - {text: "A{n};{n}\n", from: 1051, repeat: 2400}
      - {text: "B{n};{n}\n", from: 3451, repeat: 50}
    counts: {written: 3500, removed: 150}
    rows: {"SELECT SUBSTR(sku, 1, 1), COUNT(*) FROM articles GROUP BY 1": [[A, 3350], [B, 150]]}
