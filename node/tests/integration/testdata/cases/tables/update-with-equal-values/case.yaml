about: Updates that set equal values can share a statement. Each record must still find its own row.
databases: [sqlite, postgres, mariadb, mysql]
setup:
  - CREATE TABLE orders (id integer, state varchar(10))
  - >-
    INSERT INTO orders WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 200)
    SELECT n, 'new' FROM numbers
  - INSERT INTO orders VALUES (500, 'new'), (500, 'new')
runs:
  - input: ["id,state\n", {text: "{n},sent\n", repeat: 150}]
    counts: {written: 150}
    rows:
      SELECT state, COUNT(*), MIN(id) FROM orders GROUP BY state: [[new, 52, 151], [sent, 150, 1]]
  - about: One value differs.
    input: ["id,state\n", {text: "{n},paid\n", repeat: 150}, "151,lost\n"]
    counts: {written: 151}
    rows:
      SELECT state, COUNT(*), MIN(id) FROM orders GROUP BY state: [[new, 51, 152], [paid, 150, 1], [lost, 1, 151]]
  - about: A key with two rows does not compensate for one without a row.
    input: ["id,state\n", {text: "{n},done\n", repeat: 150}, "500,done\n999,done\n"]
    counts: {written: 151, rejected: 1}
    rejections:
      - {line: 153, reason: has no row with id}
    rows:
      SELECT state, COUNT(*), MIN(id) FROM orders GROUP BY state: [[new, 49, 152], [done, 152, 1], [lost, 1, 151]]
