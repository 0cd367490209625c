about: With on_invalid set to fail, a rejection rolls the query back, and the resend repeats no request.
databases: sqlite
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2), (3)
runs:
  - replies: [{status: 200}, {status: 422}]
    error: "422"
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
  - action: resend
    requests:
      - POST /orders {"id":2}
      - POST /orders {"id":3}
    rows:
      SELECT id FROM orders WHERE done = 1: [[1], [2], [3]]
