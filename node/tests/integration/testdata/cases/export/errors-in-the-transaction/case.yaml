about: Neither a lookup's error nor a rejected row aborts the query's transaction. The rejected records can be resent.
databases: postgres
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2), (3), (4)
  - UPDATE orders SET item = CASE id WHEN 2 THEN 'x' ELSE id::text END
  - CREATE TABLE log (id bigint CONSTRAINT not_3 CHECK (id <> 3))
runs:
  - counts: {written: 2, rejected: 2}
    rejections:
      - {line: 2, reason: x}
      - {line: 3, reason: not_3}
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":4}
    rows:
      SELECT id FROM orders WHERE done = 1: [[1], [2], [3], [4]]
      log: [[1], [4]]
  - before: ALTER TABLE log DROP CONSTRAINT not_3
    action: resend
    line: 3
    requests:
      - POST /orders {"id":3}
    rows:
      log: [[1], [3], [4]]
