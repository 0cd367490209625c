about: What a lookup deletes on a second connection is committed only after the delivery.
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
runs:
  - replies: [{status: 200}, {status: 503}]
    error: "503"
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
      - POST /orders {"id":2}
  - action: resend
    requests:
      - POST /orders {"id":2}
    rows:
      orders: []
