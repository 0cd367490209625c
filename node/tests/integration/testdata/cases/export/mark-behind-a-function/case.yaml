about: The query reads the marked table through a function. Both orders are delivered although the API is down at first.
databases: postgres
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
  - CREATE FUNCTION next_due() RETURNS TABLE (id integer, item varchar) STABLE LANGUAGE sql AS 'SELECT id, item FROM orders WHERE done = 0 ORDER BY id'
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
