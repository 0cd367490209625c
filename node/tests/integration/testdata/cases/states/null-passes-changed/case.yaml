about: A value that becomes absent, then empty and then null passes the step changed each time, and only the null erases.
setup: CREATE TABLE items (id varchar(8) PRIMARY KEY, a varchar(8))
runs:
  - input: '{"id": "1", "a": "x"}'
    counts: {written: 1}
    rows:
      items: [[1, x]]
  - input: '{"id": "1"}'
    counts: {written: 1}
  - input: '{"id": "1", "a": ""}'
    counts: {written: 1}
  - input: '{"id": "1", "a": null}'
    counts: {written: 1}
    rows:
      items: [[1, null]]
