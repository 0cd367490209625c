about: A JSON number does not show how the text in its column is written.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input: '[{"sku":"A","qty":11},{"sku":"B","qty":"2,5"},{"sku":"C","qty":"1.250"}]'
    error: ['has "2,5"', could be misread]
  - about: If nothing can be misread, invalid text rejects only its record.
    input: '[{"sku":"A","qty":11},{"sku":"B","qty":"2,5"},{"sku":"C","qty":1.250}]'
    counts: {written: 2, rejected: 1}
    rejections: [{line: 1, reason: qty}]
    rows:
      stock: [[A, 11], [C, 1.25]]
