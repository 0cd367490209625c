about: The texts 07 and 7 are equal only to the integer column. The later record replaces the rows of the earlier one.
runs:
  - before: CREATE TABLE people (id integer, email varchar(20))
    input:
      - '[{"id":"7","emails":["first"]},{"id":"07","emails":["second"]},'
      - &others {text: '{"id":"10{n}","emails":["x","y"]}', repeat: 200, separator: ","}
      - "]"
    counts: {written: 202}
    rows:
      SELECT email FROM people WHERE id = 7: [[second]]
      SELECT count(*) FROM people WHERE id <> 7: [[400]]
  - before: DELETE FROM people
    input: ['[{"id":"7","emails":["first"]},', *others, ',{"id":"07","emails":["second"]}]']
    counts: {written: 202}
    rows:
      SELECT email FROM people WHERE id = 7: [[second]]
      SELECT count(*) FROM people WHERE id <> 7: [[400]]
  - before: DELETE FROM people
    input: ['[{"id":"7","emails":["first"]},{"id":"07","emails":[]},', *others, "]"]
    counts: {written: 202}
    rows:
      SELECT email FROM people WHERE id = 7: []
      SELECT count(*) FROM people WHERE id <> 7: [[400]]
  - before: DROP TABLE people; CREATE TABLE people (id integer, email varchar(20), UNIQUE (id, email))
    input: ['[{"id":"7","emails":["a","same"]},{"id":"07","emails":["same"]},', *others, "]"]
    counts: {written: 202}
    rows:
      SELECT email FROM people WHERE id = 7: [[same]]
      SELECT count(*) FROM people WHERE id <> 7: [[400]]
  - about: Distinct keys are written once, so no generated ID is lost to a rollback
    before:
      - DROP TABLE people
      - sqlite: CREATE TABLE people (n integer PRIMARY KEY, id integer, email varchar(20))
        postgres: CREATE TABLE people (n serial PRIMARY KEY, id integer, email varchar(20))
        mariadb: CREATE TABLE people (n integer AUTO_INCREMENT PRIMARY KEY, id integer, email varchar(20))
    input: ["[", *others, ',{"id":"7","emails":[]}]']
    counts: {written: 201}
    rows:
      SELECT count(*), min(n) FROM people: [[400, 1]]
  - about: In PostgreSQL, the prepared query for the keys fails once after their type has changed
    before: DROP TABLE people; CREATE TABLE people (id varchar(9), email varchar(20))
    input: ['[{"id":"7","emails":["first"]},{"id":"07","emails":["second"]},', *others, "]"]
    counts: {written: 202}
    rows:
      SELECT count(*) FROM people: [[402]]
