about: The keys 1 and 01 collide in an integer column, however far apart they are. A key that is repeated as it is still overwrites.
setup: CREATE TABLE stock (id integer PRIMARY KEY, name varchar(9))
runs:
  - input: ["id,name\n", {text: "{n},first\n", repeat: 2500}, "01,other\n2,last\n"]
    counts: {written: 2501, rejected: 1, repeated: 1}
    rejections: [{line: 2502, reason: ['the key id = "01" differs', set the type of id to text]}]
    rows:
      SELECT id, name FROM stock WHERE id < 3: [[1, first], [2, last]]
      SELECT count(*) FROM stock: [[2500]]
