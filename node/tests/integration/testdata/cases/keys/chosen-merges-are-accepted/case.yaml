about: A function merges keys because the user has chosen it, and the number 7 is the same key as the text "7".
setup: CREATE TABLE stock (sku varchar(9), bin varchar(9), qty integer, PRIMARY KEY (sku, bin))
runs:
  - input: '[{"sku": "a", "bin": 7, "qty": 1}, {"sku": "A", "bin": "7", "qty": 2}]'
    counts: {written: 2, repeated: 1}
    rows: {stock: [[A, "7", 2]]}
