about: A created table gets no second primary key.
databases: [sqlite, postgres, mariadb, mysql]
runs:
  - input: "sku;qty\n1;2\n"
    counts: {written: 1}
    rows: {articles: [[1, 2]]}
