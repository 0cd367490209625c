about: The query reads the marked table through two views. Both orders are delivered although the API is down at first.
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
  - CREATE VIEW inner_due AS SELECT id, item FROM orders WHERE done = 0 ORDER BY id
  - CREATE VIEW due AS SELECT * FROM inner_due
runs:
  - replies: [{status: 503}]
    error: "503"
    requests:
      - POST /orders {"id":1}
  - action: resend
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
    rows:
      SELECT id FROM orders WHERE done = 1: [[1], [2]]
