about: A lookup's function marks the rows. Both orders are delivered although the API is down at first.
databases: [postgres, mariadb]
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
  - postgres: CREATE FUNCTION mark_one(n integer) RETURNS integer LANGUAGE sql AS 'UPDATE orders SET done = 1 WHERE id = n RETURNING id'
    mariadb: CREATE FUNCTION mark_one(n integer) RETURNS integer BEGIN UPDATE orders SET done = 1 WHERE id = n; RETURN n; END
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
