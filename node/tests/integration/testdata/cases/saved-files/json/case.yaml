about: JSON from Windows gives the same rows, and two joined documents fail.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(40) PRIMARY KEY, name varchar(20), qty bigint)
runs:
  - input: {text: "\uFEFF[\r\n{\"qty\": \"12\", \"sku\": \"007\", \"name\": \"Grün\"},\r\n{\"sku\": \"B\", \"name\": \"Nut\", \"qty\": 34.0}]\r\n", charset: utf-16le}
    counts: {written: 2}
    rows:
      stock: [["007", Grün, 12], [B, Nut, 34]]
  - input: '[{"sku":"B","name":"Nut","qty":1}] [{"sku":"C","name":"Pin","qty":2}]'
    error: unexpected data after the JSON document
