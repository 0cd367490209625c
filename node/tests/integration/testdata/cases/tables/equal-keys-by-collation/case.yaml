about: The keys b and B are equal only to the database. In SQLite, the later record wins; in MariaDB, it is rejected.
databases: [sqlite, mariadb]
setup:
  sqlite: CREATE TABLE people (id varchar(3) COLLATE NOCASE PRIMARY KEY, email varchar(20), city varchar(20))
  mariadb: CREATE TABLE people (id varchar(3) COLLATE utf8mb4_general_ci PRIMARY KEY, email varchar(20), city varchar(20))
runs:
  - input: '[{"id":"a","email":"a","city":"Ulm"},{"id":"b","email":"first"},{"id":"B","email":"second","city":"Hof"}]'
    counts: {sqlite: {written: 3}, mariadb: {written: 2, rejected: 1}}
    rejections: &collision {mariadb: [{line: 1, reason: would overwrite its row}]}
    rows:
      SELECT email FROM people ORDER BY id: [[a], [{sqlite: second, mariadb: first}]]
  - integration: replace.yaml
    before:
      - DROP TABLE people
      - sqlite: CREATE TABLE people (id varchar(3) COLLATE NOCASE, email varchar(20))
        mariadb: CREATE TABLE people (id varchar(3) COLLATE utf8mb4_general_ci, email varchar(20))
    input: '[{"id":"b","emails":["first"]},{"id":"B","emails":["second"]}]'
    counts: {sqlite: {written: 2}, mariadb: {written: 1, rejected: 1}}
    rejections: *collision
    rows:
      SELECT email FROM people: [[{sqlite: second, mariadb: first}]]
