about: Two connections to one database are both committed after the delivery, and do not block each other.
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
  - CREATE TABLE log (id integer)
runs:
  - replies: [{status: 200}, {status: 503}]
    error: "503"
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
      - POST /orders {"id":2}
  - action: resend
    requests:
      - POST /orders {"id":2}
    rows:
      SELECT id FROM orders WHERE done = 1: [[1], [2]]
      log: [[1], [2]]
