about: An explicit max_removed replaces both default limits.
databases: [sqlite]
setup: CREATE TABLE articles (sku varchar(20) PRIMARY KEY, qty integer)
runs:
  - input: ["sku;qty\n", {text: "{n};1\n", repeat: 300}]
    counts: {written: 300}
    rows: {"SELECT COUNT(*) FROM articles": [[300]]}
  - input: ["sku;qty\n", {text: "{n};1\n", repeat: 200}]
    counts: {written: 200, removed: 100}
    rows: {"SELECT COUNT(*) FROM articles": [[200]]}
