about: A copy retains large integers, and creates a table whose names contain quotes and placeholders.
setup: CREATE TABLE parts (id bigint, name text)
runs:
  - counts: {written: 0}
  - before: |
      INSERT INTO parts VALUES (0, 'old'), (9007199254740993, 'x');
      INSERT INTO parts
        WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 550)
        SELECT n, 'ä' FROM numbers UNION ALL SELECT n + 550, 'ä' FROM numbers
    counts: {written: 1101}
    rows:
      default:
        SELECT count(*) FROM "a ""b"" `:c": [[1101]]
        SELECT * FROM "a ""b"" `:c" WHERE id >= 1100 ORDER BY id: [[1100, ä], [9007199254740993, x]]
      mariadb:
        SELECT count(*) FROM `a "b" ``:c`: [[1101]]
        SELECT * FROM `a "b" ``:c` WHERE id >= 1100 ORDER BY id: [[1100, ä], [9007199254740993, x]]
