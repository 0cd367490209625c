about: A procedure marks the rows. It is committed only once the API has all rows.
databases: mariadb
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2), (3)
  - CREATE PROCEDURE claim() BEGIN SELECT id, item FROM orders WHERE done = 0 ORDER BY id FOR UPDATE; UPDATE orders SET done = 1; END
runs:
  - replies: [{status: 200}, {status: 503}]
    error: "503"
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
      - POST /orders {"id":2}
  - before: INSERT INTO orders (id) VALUES (0)
    action: resend
    requests:
      - POST /orders {"id":0}
      - POST /orders {"id":2}
      - POST /orders {"id":3}
    rows:
      SELECT id FROM orders WHERE done = 0: []
      log: [[0], [1], [2], [3]]
