about: A line that the target skips still shows the notation of its message.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input: '{"lines":[{"sku":"A","qty":"2.375"},{"sku":"freight","qty":"2.5"}]}'
    error: has another notation
  - input: '{"lines":[{"sku":"A","qty":"2,375"},{"sku":"freight","qty":"2,5"}]}'
    counts: {written: 1}
    rows:
      stock: [[A, 2.375]]
