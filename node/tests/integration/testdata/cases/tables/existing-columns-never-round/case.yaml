about: Without `declared`, a value that the actual column would round is rejected. One that it stores exactly, a rounded one and the node's time pass.
databases: [postgres, mariadb]
setup:
  postgres: CREATE TABLE prices (sku varchar(8) PRIMARY KEY, price numeric(10,2), untyped numeric(10,1), qty integer, due date, seen timestamp(0), rounded numeric(10,2), loaded timestamp(0))
  mariadb: CREATE TABLE prices (sku varchar(8) PRIMARY KEY, PRICE numeric(10,2), untyped numeric(10,1), qty integer, due date, seen datetime, rounded numeric(10,2), loaded datetime)
runs:
  - input: |
      sku;price;untyped;qty;due;seen;rounded
      A;1.2500;2.50;3;2027-01-01T00:00:00Z;2027-01-01T10:00:00.000Z;0.0051
      B;0.0049;1;1;2027-01-01;2027-01-01;1
      C;1;0.25;1;2027-01-01;2027-01-01;1
      D;1;1;2.5;2027-01-01;2027-01-01;1
      E;1;1;1;2027-01-01T23:30:00Z;2027-01-01;1
      F;1;1;1;2027-01-01;2027-01-01T10:00:00.5Z;1
      G;0.3;0.7999999999999999;1;2027-01-01;2027-01-01;1
      H;0.001;;;;;
    counts: {written: 2, rejected: 6}
    rejections:
      - {line: 3, reason: ['the column price has the type', '(10,2), which would round the value', round to 2]}
      - {line: 4, reason: [the column untyped, type to decimal, round to 1]}
      - {line: 5, reason: [the column qty, round to 0]}
      - {line: 6, reason: [the column due, date_part]}
      - {line: 7, reason: [the column seen, fraction of a second, round to 0]}
      - {line: 9, reason: the column price}
    rows:
      SELECT sku, price, untyped, qty, seen, rounded FROM prices WHERE due = '2027-01-01' AND loaded IS NOT NULL:
        - [A, 1.25, 2.5, 3, "2027-01-01 10:00:00", 0.01]
        - [G, 0.3, 0.8, 1, "2027-01-01 00:00:00", 1]
