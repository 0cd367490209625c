about: Equal lookups with a function that is declared STABLE run once. This one counts its calls.
databases: postgres
setup:
  - CREATE TABLE log (id integer, n integer)
  - CREATE SEQUENCE calls
  - CREATE FUNCTION price(sku text) RETURNS bigint STABLE LANGUAGE plpgsql AS 'BEGIN RETURN nextval(''calls''); END'
runs:
  - input: "id,sku,q\n1,A,1\n2,A,1\n3,A,1\n"
    counts: {written: 3}
    requests:
      - POST /orders {"id":1,"n":1}
      - POST /orders {"id":2,"n":1}
      - POST /orders {"id":3,"n":1}
    rows:
      log: [[1, 1], [2, 1], [3, 1]]
