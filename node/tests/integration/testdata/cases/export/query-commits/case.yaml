about: A procedure that commits cannot run in a transaction, but still runs once.
databases: postgres
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1)
  - CREATE PROCEDURE commits(INOUT id integer) LANGUAGE plpgsql AS 'BEGIN UPDATE orders SET done = done + 1; COMMIT; id := 1; END'
runs:
  - counts: {written: 1}
    requests:
      - POST /orders {"id":1}
    rows:
      SELECT id FROM orders WHERE done = 1: [[1]]
