about: A lookup rejects a key without a match or with several, and a resend finds a row that was added meanwhile.
setup: |
  CREATE TABLE customers (id integer, code varchar(20));
  INSERT INTO customers VALUES (17, 'C1'), (18, 'C2'), (19, 'C2')
runs:
  - input: "id;customer\n1;C1\n2;C9\n3;C2\n4;' OR ''='\n5;C1\n"
    counts: {written: 2, rejected: 3}
    rejections:
      - {line: 3, reason: 'no match for code = "C9"'}
      - {line: 4, reason: several matches}
      - {line: 5, reason: no match}
    rows:
      orders: [[1, 17], [5, 17]]
  - before: INSERT INTO customers VALUES (20, 'C9')
    input: "id;customer\n6;C9\n"
    counts: {written: 1}
    rows:
      orders: [[1, 17], [5, 17], [6, 20]]
  - action: resend
    line: 3
    rows:
      orders: [[1, 17], [2, 20], [5, 17], [6, 20]]
  - about: Many keys are queried together, and several matches are still rejected
    before: |
      DELETE FROM orders;
      INSERT INTO customers
        WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 300)
        SELECT n, concat('K', n) FROM numbers
    input: ["id;customer\n", {text: "{n};K{n}\n", repeat: 301}, "302;C2\n"]
    counts: {written: 300, rejected: 2}
    rejections:
      - {line: 302, reason: no match}
      - {line: 303, reason: several matches}
    rows:
      SELECT count(*) FROM orders WHERE CAST(id AS integer) = customer_id: [[300]]
