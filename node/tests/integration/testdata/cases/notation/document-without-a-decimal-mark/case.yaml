about: A decimal comma in a document shows that its 1.250 is not 1.25.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input: <stock><item><sku>A</sku><qty>1.250</qty></item><item><sku>B</sku><qty>2,5</qty></item></stock>
    error: [no decimal mark is set, source.decimal]
  - input: <stock><item><sku>A</sku><qty>1.250</qty></item><item><sku>B</sku><qty>2.5</qty></item></stock>
    counts: {written: 2}
    rows:
      stock: [[A, 1.25], [B, 2.5]]
