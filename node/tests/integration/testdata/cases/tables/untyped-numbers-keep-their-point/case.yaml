about: With a decimal comma, JSON numbers, constants and computed numbers need no type. The same digits as text do.
setup: CREATE TABLE prices (sku varchar(8) PRIMARY KEY, price numeric(10,3), note text, fee numeric(10,3), total numeric(10,3))
runs:
  - input: '[{"sku": "A", "price": 1.125, "qty": 1}, {"sku": "B", "price": "1.125", "qty": 1}, {"sku": "C", "price": 2.5, "qty": 2}, {"sku": "D", "price": 1.250, "qty": 2}]'
    counts: {written: 3, rejected: 1}
    rejections:
      - {line: 1, reason: [the column price, guess the decimal mark]}
    rows:
      prices: [[A, 1.125, "1.125", 2.375, 1.125], [C, 2.5, "2.5", 2.375, 2.125], [D, 1.25, "1.25", 2.375, 2.125]]
  - about: Such a number finds its row by a key of text.
    input: '[{"sku": 1.125, "price": 1, "qty": 1}, {"sku": "1.1250", "price": 2, "qty": 1}]'
    counts: {written: 2, removed: 3}
    rows:
      SELECT sku, price FROM prices: [["1.125", 1], ["1.1250", 2]]
  - input: '[{"sku": 1.125, "price": 3, "qty": 1}]'
    counts: {written: 1, removed: 1}
    rows:
      SELECT sku, price FROM prices: [["1.125", 3]]
