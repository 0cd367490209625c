about: A mark does not copy back a column that another user has changed since the query.
databases: [postgres, mariadb]
setup: |
  CREATE TABLE orders (id integer PRIMARY KEY, amount integer, sent integer);
  INSERT INTO orders VALUES (1, 10, 0)
runs:
  - replies: [{sql: UPDATE orders SET amount = 20}]
    counts: {written: 1}
    requests:
      - POST /orders {"id":1}
    rows:
      orders: [[1, 20, 1]]
