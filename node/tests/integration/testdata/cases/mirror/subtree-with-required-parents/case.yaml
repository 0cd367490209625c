about: A subtree is removed although its references cannot be cleared, and a cascade would be too deep for InnoDB.
databases: [postgres, mariadb, mysql]
setup:
  - CREATE TABLE tree (id integer PRIMARY KEY, parent integer NOT NULL, FOREIGN KEY (parent) REFERENCES tree (id) ON DELETE CASCADE)
  - INSERT INTO tree VALUES (1, 1), (2, 1), (5, 1), (6, 5)
  - INSERT INTO tree WITH RECURSIVE chain (id) AS (SELECT 7 UNION ALL SELECT id + 1 FROM chain WHERE id < 60) SELECT id, id - 1 FROM chain
runs:
  - input: "id;parent\n1;1\n2;1\n"
    counts: {written: 2, removed: 56}
    rows: {tree: [[1, 1], [2, 1]]}
