about: A table's matches are in the order of its key, from a batch query and from a single one. More than 10,000 reject only their record.
setup:
  - CREATE TABLE items (item varchar(10), order_id varchar(10), id numeric(10) PRIMARY KEY)
  - INSERT INTO items VALUES ('a', 'A', 10), ('b', 'A', 9), ('c', 'B', 3), ('d', 'A', 100)
  - CREATE TABLE digits (n integer)
  - INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9)
  - INSERT INTO items SELECT 'm', 'M', 1000 + a.n + 10 * b.n + 100 * c.n + 1000 * d.n FROM digits a, digits b, digits c, digits d
  - INSERT INTO items VALUES ('m', 'M', 999)
  - CREATE VIEW listed AS SELECT item, order_id FROM items
runs:
  - input: "id\nA\nB\nC\nD\nE\nF\nG\nM\n"
    counts: {written: 7, rejected: 1}
    requests:
      - POST /a {"id":"A","items":["b","a","d"]}
      - POST /a {"id":"B","items":["c"]}
      - POST /a {"id":"C","items":[]}
      - POST /a {"id":"D","items":[]}
      - POST /a {"id":"E","items":[]}
      - POST /a {"id":"F","items":[]}
      - POST /a {"id":"G","items":[]}
    rejections: [{line: 9, reason: more than 10000 matches}]
  - input: "id\nA\n"
    counts: {written: 1}
    requests: ['POST /a {"id":"A","items":["b","a","d"]}']
  - about: A view has no key, so the used fields decide.
    integration: view.yaml
    input: "id\nA\nC\n"
    counts: {written: 1, skipped: 1}
    requests: ['POST /a {"id":"A","items":["a","b","d"]}']
