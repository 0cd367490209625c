about: A procedure that commits cannot join the query's transaction, but still runs.
databases: postgres
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
  - CREATE PROCEDURE commit_one(INOUT n integer) LANGUAGE plpgsql AS 'BEGIN UPDATE orders SET done = 1 WHERE id = n; COMMIT; END'
runs:
  - counts: {written: 2}
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
    rows:
      SELECT id FROM orders WHERE done = 1: [[1], [2]]
