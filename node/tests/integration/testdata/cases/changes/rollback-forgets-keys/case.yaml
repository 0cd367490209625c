about: The rollback of the query also undoes the rows of the table, so their records must pass again.
databases: sqlite
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2), (3)
runs:
  - replies: [{status: 200}, {status: 500}]
    error: "500"
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
      - POST /orders {"id":2}
  - action: resend
    requests:
      - POST /orders {"id":2}
      - POST /orders {"id":3}
    rows:
      SELECT id FROM orders WHERE done = 1: [[1], [2], [3]]
      log: [[1], [2], [3]]
  - before: UPDATE orders SET done = 0; UPDATE orders SET item = '2' WHERE id = 3
    counts: {written: 1, skipped: 2}
    requests:
      - POST /orders {"id":3}
    rows:
      SELECT id FROM orders WHERE done = 1: [[1], [2], [3]]
      log: [[1], [2], [3], [3]]
