about: The query reads a table that inherits from the marked one. Both orders are delivered although the API is down at first.
databases: postgres
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
  - CREATE TABLE child () INHERITS (orders)
  - INSERT INTO child SELECT * FROM orders
  - DELETE FROM ONLY orders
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
      SELECT id FROM child WHERE done = 0: []
