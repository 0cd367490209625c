about: A key collides with that of a record which the step changed skips.
databases: [sqlite, mariadb]
setup:
  sqlite: CREATE TABLE people (shop varchar(9), name text COLLATE NOCASE, n integer, PRIMARY KEY (shop, name))
  mariadb: CREATE TABLE people (shop varchar(9), name varchar(9) COLLATE utf8mb4_general_ci, n integer, PRIMARY KEY (shop, name))
runs:
  - input: "shop,name,n\na,ab,1\na,c,2\n"
    counts: {written: 2}
    rows: {people: [[a, ab, 1], [a, c, 2]]}
  - input: "shop,name,n\na,ab,1\na,c,2\na,AB,3\n"
    counts: {skipped: 2, rejected: 1}
    rejections: [{line: 4, reason: would overwrite its row}]
  - about: The same key can change after it was skipped, and one that is absent can get another spelling.
    input: "shop,name,n\na,c,2\na,c,4\na,Ab,5\n"
    counts: {skipped: 1, written: 2}
    rows:
      SELECT n FROM people: [[4], [5]]
