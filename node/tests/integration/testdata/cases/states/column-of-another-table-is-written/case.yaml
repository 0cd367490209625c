about: A column is no copy just because the query also names the target's table.
setup: |
  CREATE TABLE orders (id integer PRIMARY KEY, amount integer, sent integer);
  CREATE TABLE news (id integer, amount integer);
  INSERT INTO orders VALUES (1, 10, 0);
  INSERT INTO news VALUES (1, 30)
runs:
  - counts: {written: 1}
    rows:
      orders: [[1, 30, 1]]
