about: Two keys are equal only to the database, by their case in SQLite and by an accent in MariaDB. The later record wins.
databases: [sqlite, mariadb]
setup:
  sqlite: CREATE TABLE people (id varchar(3) COLLATE NOCASE PRIMARY KEY, email varchar(20), city varchar(20))
  mariadb: CREATE TABLE people (id varchar(3) COLLATE utf8mb4_general_ci PRIMARY KEY, email varchar(20), city varchar(20))
runs:
  - input:
      sqlite: '[{"id":"a","email":"a","city":"Ulm"},{"id":"e","email":"first"},{"id":"E","email":"second","city":"Hof"}]'
      mariadb: '[{"id":"a","email":"a","city":"Ulm"},{"id":"e","email":"first"},{"id":"é","email":"second","city":"Hof"}]'
    counts: {written: 3}
    rows:
      SELECT email FROM people ORDER BY id: [[a], [second]]
  - integration: replace.yaml
    before:
      - DROP TABLE people
      - sqlite: CREATE TABLE people (id varchar(3) COLLATE NOCASE, email varchar(20))
        mariadb: CREATE TABLE people (id varchar(3) COLLATE utf8mb4_general_ci, email varchar(20))
    input:
      sqlite: '[{"id":"e","emails":["first"]},{"id":"E","emails":["second"]}]'
      mariadb: '[{"id":"e","emails":["first"]},{"id":"é","emails":["second"]}]'
    counts: {written: 2}
    rows:
      SELECT email FROM people: [[second]]
