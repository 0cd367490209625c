about: The sum of number cells is recognized despite the error of floating-point numbers.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input:
      workbook: [[sku, qty], [A, "<c><v>0.1</v></c>"], [B, "<c><v>0.2</v></c>"], [Total, "<c><f>SUM(B2:B3)</f><v>0.30000000000000004</v></c>"]]
    counts: {written: 2, rejected: 1}
    rejections: [{line: 4, reason: the total of the rows above it}]
    rows:
      stock: [[A, 0.1], [B, 0.2]]
