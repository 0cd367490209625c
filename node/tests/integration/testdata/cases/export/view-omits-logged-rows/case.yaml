about: A view hides the rows that the log has. Both orders are delivered although the API is down at first.
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
  - CREATE TABLE log (id bigint)
  - CREATE VIEW due AS SELECT id FROM orders WHERE id NOT IN (SELECT id FROM log)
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
      log: [[1], [2]]
