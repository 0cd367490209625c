about: The keys b and B are equal only to the database. The later record wins.
databases: [sqlite, mariadb]
setup:
  sqlite: CREATE TABLE people (id varchar(3) COLLATE NOCASE PRIMARY KEY, email varchar(20), city varchar(20))
  mariadb: CREATE TABLE people (id varchar(3) COLLATE utf8mb4_general_ci PRIMARY KEY, email varchar(20), city varchar(20))
runs:
  - input: '[{"id":"a","email":"a","city":"Ulm"},{"id":"b","email":"first"},{"id":"B","email":"second","city":"Hof"}]'
    counts: {written: 3}
    rows:
      SELECT email FROM people ORDER BY id: [[a], [second]]
  - integration: replace.yaml
    before:
      - DROP TABLE people
      - sqlite: CREATE TABLE people (id varchar(3) COLLATE NOCASE, email varchar(20))
        mariadb: CREATE TABLE people (id varchar(3) COLLATE utf8mb4_general_ci, email varchar(20))
    input: '[{"id":"b","emails":["first"]},{"id":"B","emails":["second"]}]'
    counts: {written: 2}
    rows:
      SELECT email FROM people: [[second]]
