about: A value on the second page prevents the first from being written.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - replies:
      - {request: "GET /stock?page=0", status: 400}
      - {request: "GET /stock?page=1", body: '{"items":[{"sku":"A","qty":"2.375"}]}'}
      - {request: "GET /stock?page=2", body: '{"items":[{"sku":"B","qty":"2.5"}]}'}
      - {request: "GET /stock?page=3", body: '{"items":[]}'}
    error: '"2.375" in record 1 could be misread'
  - replies:
      - {request: "GET /stock?page=0", status: 400}
      - {request: "GET /stock?page=1", body: '{"items":[{"sku":"A","qty":"1.250"},{"sku":"B","qty":"2,5"},{"sku":"C","qty":2.375}]}'}
      - {request: "GET /stock?page=2", body: '{"items":[]}'}
    counts: {written: 3}
    rows:
      stock: [[A, 1250], [B, 2.5], [C, 2.375]]
