about: A table that the query cannot read is committed before the API is called.
databases: mariadb
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
  - CREATE TABLE seen (n integer)
runs:
  - replies: [{sql: INSERT INTO seen SELECT count(*) FROM log}]
    counts: {written: 2}
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
    rows:
      seen: [[2], [2]]
      log: [[1], [2]]
