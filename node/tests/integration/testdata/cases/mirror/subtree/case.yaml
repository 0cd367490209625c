about: A subtree of any depth is removed, and so is a cycle. A row that remains protects its parent.
databases: [sqlite, postgres, mariadb, mysql]
setup:
  - CREATE TABLE tree (id integer PRIMARY KEY, parent integer, FOREIGN KEY (parent) REFERENCES tree (id))
  - INSERT INTO tree VALUES (1, NULL), (2, 1), (5, 1), (6, 5)
  - INSERT INTO tree WITH RECURSIVE chain (id) AS (SELECT 7 UNION ALL SELECT id + 1 FROM chain WHERE id < 60) SELECT id, id - 1 FROM chain
runs:
  - input: "id;parent\n1;\n2;1\n6;5\n"
    error: a foreign key or trigger protects
  - before: INSERT INTO tree VALUES (70, 70), (71, NULL), (72, 71); UPDATE tree SET parent = 72 WHERE id = 71
    input: "id;parent\n1;\n2;1\n"
    counts: {written: 2, removed: 59}
    rows: {tree: [[1, null], [2, 1]]}
