about: The texts 07 and 7 are equal only to the integer column. The later record wins.
setup: CREATE TABLE people (id integer PRIMARY KEY, email varchar(20), city varchar(20))
runs:
  - input:
      - '[{"id":"1","email":"a","city":"Ulm"},{"id":"7","email":"first"},'
      - {text: '{"id":"10{n}","email":"other","city":"Ulm"},', repeat: 200}
      - '{"id":"07","email":"second","city":"Hof"}]'
    counts: {written: 203}
    rows:
      SELECT email FROM people WHERE id < 10 ORDER BY id: [[a], [second]]
