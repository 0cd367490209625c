about: Three equal orders each reduce the stock, and only once.
databases: [sqlite, postgres]
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE log (id integer, n integer)
  - CREATE TABLE stock (sku text, qty integer)
  - INSERT INTO stock VALUES ('A', 10)
runs:
  - input: "id,sku,q\n1,A,1\n2,A,1\n3,A,1\n"
    replies: [{status: 200}, {status: 503}]
    error: "503"
    requests:
      - POST /orders {"id":1,"n":9}
      - POST /orders {"id":2,"n":8}
      - POST /orders {"id":2,"n":8}
    rows:
      log: [[1, 9], [2, 8], [3, 7]]
      stock: [[A, 7]]
  - about: The retry uses the stored results.
    action: resend
    replies: [{status: 200}, {status: 422}]
    rejections: [{line: 4, reason: "422"}]
    requests:
      - POST /orders {"id":2,"n":8}
      - POST /orders {"id":3,"n":7}
  - about: So does the resend of a rejected record.
    action: resend
    line: 4
    requests:
      - POST /orders {"id":3,"n":7}
