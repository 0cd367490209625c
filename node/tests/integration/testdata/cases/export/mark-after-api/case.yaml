about: Rows are marked only once the API has them. A resend includes a new row, and repeats none.
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2), (3)
runs:
  - replies: [{status: 200}, {status: 503}]
    error: "503"
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
      - POST /orders {"id":2}
    rows:
      log: [[1], [2], [3]]
  - before: INSERT INTO orders (id) VALUES (0)
    action: resend
    requests:
      - POST /orders {"id":0}
      - POST /orders {"id":2}
      - POST /orders {"id":3}
    rows:
      SELECT id FROM orders WHERE done = 1: [[0], [1], [2], [3]]
      log: [[0], [1], [2], [3]]
