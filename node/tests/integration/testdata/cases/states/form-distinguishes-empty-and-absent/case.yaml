about: With erase, an empty input of a form erases, and one that was not sent does not.
setup: |
  CREATE TABLE items (id varchar(8) PRIMARY KEY, a varchar(8), b varchar(8));
  INSERT INTO items VALUES ('1', 'x', 'y')
runs:
  - input: {text: id=1&a=, headers: {Content-Type: application/x-www-form-urlencoded}}
    counts: {written: 1}
    rows:
      items: [[1, null, y]]
