about: A small table loses one row, or up to ten, without a question.
databases: [sqlite]
setup: CREATE TABLE articles (sku varchar(20) PRIMARY KEY, qty integer)
runs:
  - input: ["sku;qty\n", {text: "{n};1\n", repeat: 3}]
    counts: {written: 3}
    rows: {"SELECT COUNT(*) FROM articles": [[3]]}
  - input: ["sku;qty\n", {text: "{n};1\n", repeat: 2}]
    counts: {written: 2, removed: 1}
    rows: {"SELECT COUNT(*) FROM articles": [[2]]}
  - input: ["sku;qty\n", {text: "{n};1\n", repeat: 30}]
    counts: {written: 30}
    rows: {"SELECT COUNT(*) FROM articles": [[30]]}
  - input: ["sku;qty\n", {text: "{n};1\n", repeat: 20}]
    counts: {written: 20, removed: 10}
    rows: {"SELECT COUNT(*) FROM articles": [[20]]}
