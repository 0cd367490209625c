about: The catalog shows that a view draws a number.
databases: postgres
setup:
  - CREATE TABLE log (id integer, n integer)
  - CREATE SEQUENCE calls
  - CREATE VIEW next_number AS SELECT nextval('calls') AS n
runs:
  - input: "id,sku,q\n1,A,1\n2,A,1\n3,A,1\n"
    counts: {written: 3}
    requests:
      - POST /orders {"id":1,"n":1}
      - POST /orders {"id":2,"n":2}
      - POST /orders {"id":3,"n":3}
    rows:
      log: [[1, 1], [2, 2], [3, 3]]
