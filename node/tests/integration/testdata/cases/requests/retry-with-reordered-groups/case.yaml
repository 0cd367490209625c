about: A delivered group is not sent again, although the query returns its rows in another order in the second attempt.
databases: sqlite
connections:
  api: {retries: 0}
setup: |
  CREATE TABLE due (customer text, invoice text, place integer);
  INSERT INTO due VALUES ('a', '1', 1), ('a', '2', 2), ('b', '3', 3)
runs:
  - replies:
      - {status: 200}
      - {status: 500, sql: UPDATE due SET place = -place}
      - {status: 200}
    counts: {written: 3}
    requests:
      - 'POST / {"invoices":["1","2"]}'
      - {request: 'POST / {"invoices":["3"]}', id: second}
      - {request: 'POST / {"invoices":["3"]}', id: second}
    rows:
      SELECT place FROM due: [[-1], [-2], [-3]]
