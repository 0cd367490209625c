about: An absent value with retain leaves the stored one, or the column's default in a new row.
setup: CREATE TABLE people (id integer PRIMARY KEY, email varchar(20) NOT NULL UNIQUE, city varchar(20) DEFAULT 'unknown')
runs:
  - input: '[{"id":1,"email":"a","city":"Ulm"},{"id":2,"email":"b"}]'
    counts: {written: 2}
    rows:
      people: [[1, a, Ulm], [2, b, unknown]]
  - input: '[{"id":1,"city":"Bonn"},{"id":1,"email":"c","city":"Kiel"},{"id":1,"city":"Jena"},{"id":2}]'
    counts: {written: 4, repeated: 2}
    rows:
      people: [[1, c, Jena], [2, b, unknown]]
  - input: '[{"id":3,"email":"b","city":"Hof"},{"id":4},{"id":1}]'
    counts: {written: 1, rejected: 2}
    rejections:
      - {line: 1, reason: {sqlite: UNIQUE, default: unique}}
      - {line: 1, reason: email}
