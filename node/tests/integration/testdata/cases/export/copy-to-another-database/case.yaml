about: A table with the name of the query's, but in another database, is committed before the API is called.
source_setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY)
  - CREATE TABLE seen (n integer)
runs:
  - replies: [{sql: INSERT INTO seen SELECT count(*) FROM orders}]
    counts: {written: 2}
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
    rows:
      seen: [[2], [2]]
      orders: [[1], [2]]
