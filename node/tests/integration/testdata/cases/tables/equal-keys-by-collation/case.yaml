about: Two keys are equal only to the database, by a trailing space in SQLite and by a rare accent in MariaDB. The later record wins.
databases: [sqlite, mariadb]
setup:
  sqlite: CREATE TABLE people (id varchar(3) COLLATE RTRIM PRIMARY KEY, email varchar(20), city varchar(20))
  mariadb: CREATE TABLE people (id varchar(3) COLLATE utf8mb4_general_ci PRIMARY KEY, email varchar(20), city varchar(20))
runs:
  - input:
      sqlite: '[{"id":"a","email":"a","city":"Ulm"},{"id":"e","email":"first"},{"id":"e ","email":"second","city":"Hof"}]'
      mariadb: '[{"id":"a","email":"a","city":"Ulm"},{"id":"e","email":"first"},{"id":"ẽ","email":"second","city":"Hof"}]'
    counts: {written: 3}
    rows:
      SELECT email FROM people ORDER BY id: [[a], [second]]
  - integration: replace.yaml
    before:
      - DROP TABLE people
      - sqlite: CREATE TABLE people (id varchar(3) COLLATE RTRIM, email varchar(20))
        mariadb: CREATE TABLE people (id varchar(3) COLLATE utf8mb4_general_ci, email varchar(20))
    input:
      sqlite: '[{"id":"e","emails":["first"]},{"id":"e ","emails":["second"]}]'
      mariadb: '[{"id":"e","emails":["first"]},{"id":"ẽ","emails":["second"]}]'
    counts: {written: 2}
    rows:
      SELECT email FROM people: [[second]]
