about: A file that is listed before an API exists before the API is called, and a resend does not write it again.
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
  - action: resend
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
