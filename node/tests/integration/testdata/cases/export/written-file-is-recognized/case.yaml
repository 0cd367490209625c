about: An attempt fails although its file exists afterwards, as when the server's reply is lost. The resend recognizes that file.
databases: sqlite
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
runs:
  - existing: {orders.csv: other}
    error: already exists
  - before: INSERT INTO orders (id) VALUES (0)
    action: resend
    existing: {orders.csv: "id\n1\n2\n"}
    files: {orders-2.csv: "id\n0\n"}
    rows:
      SELECT id FROM orders WHERE done = 1: [[0], [1], [2]]
