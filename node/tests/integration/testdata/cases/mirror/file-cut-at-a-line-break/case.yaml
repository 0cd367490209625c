about: By default, a run asks before it removes more than a tenth of the rows, if those are more than ten.
databases: [sqlite]
setup: CREATE TABLE articles (sku varchar(20) PRIMARY KEY, qty integer)
runs:
  - input: ["sku;qty\n", {text: "{n};1\n", repeat: 300}]
    counts: {written: 300}
    rows: {"SELECT COUNT(*) FROM articles": [[300]]}
  - input: ["sku;qty\n", {text: "{n};1\n", repeat: 200}]
    error: lacks 100 of the 300 rows
    todo: removal
  - action: confirm
    rows: {"SELECT COUNT(*) FROM articles": [[200]]}
    todo: []
  - about: Exactly a tenth.
    input: ["sku;qty\n", {text: "{n};1\n", repeat: 180}]
    counts: {written: 180, removed: 20}
    rows: {"SELECT COUNT(*) FROM articles": [[180]]}
