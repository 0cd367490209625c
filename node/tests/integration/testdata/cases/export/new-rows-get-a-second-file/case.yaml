about: Rows that arrive after the file was delivered get a second file.
databases: sqlite
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
runs:
  - replies: [{status: 503}]
    error: "503"
    files: {orders.csv: "id\n1\n2\n"}
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":1}
  - before: INSERT INTO orders (id) VALUES (0)
    action: resend
    files: {orders-2.csv: "id\n0\n"}
    requests:
      - POST /orders {"id":0}
      - POST /orders {"id":1}
      - POST /orders {"id":2}
    rows:
      SELECT id FROM orders WHERE done = 1: [[0], [1], [2]]
