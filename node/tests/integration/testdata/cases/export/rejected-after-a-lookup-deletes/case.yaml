about: The resend of a rejected record uses the row that its lookup has deleted.
databases: sqlite
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
runs:
  - replies: [{status: 200}, {status: 422}]
    counts: {written: 1, rejected: 1}
    rejections: [{line: 2, reason: "422"}]
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
    rows:
      orders: []
  - action: resend
    line: 2
    requests:
      - POST /orders {"id":2}
