about: Without order, a file comes last if no table can mark the query's rows.
databases: sqlite
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2), (3)
runs:
  - replies: [{status: 200}, {status: 422}, {status: 200}]
    counts: {written: 2, rejected: 1}
    rejections: [{line: 2, reason: "422"}]
    files: {orders.csv: "id\n1\n3\n"}
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
      - POST /orders {"id":3}
