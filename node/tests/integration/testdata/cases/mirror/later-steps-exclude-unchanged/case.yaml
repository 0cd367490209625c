about: An unchanged record loses its row if a lookup or an edited filter now excludes it.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
  - CREATE TABLE active (sku text)
  - INSERT INTO active VALUES ('1'), ('2'), ('3'), ('4')
runs:
  - input: "sku,qty\n1,1\n2,1\n3,1\n4,1\n"
    counts: {written: 4}
  - before: DELETE FROM active WHERE sku = '3'
    input: "sku,qty\n1,1\n2,1\n3,1\n4,1\n"
    counts: {skipped: 4, removed: 1}
    rows:
      mirrored: [[1, 1], [2, 1], [4, 1]]
  - before: INSERT INTO active VALUES ('3')
    input: "sku,qty\n1,1\n2,1\n3,1\n4,1\n"
    counts: {written: 1, skipped: 3}
    rows:
      mirrored: [[1, 1], [2, 1], [3, 1], [4, 1]]
  - integration: edited.yaml
    input: "sku,qty\n1,1\n2,1\n3,1\n4,1\n"
    counts: {written: 3, skipped: 1, removed: 1}
    rows:
      mirrored: [[1, 1], [3, 1], [4, 1]]
