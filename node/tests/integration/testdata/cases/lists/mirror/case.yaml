about: A mirror's key can come from a picked element, so the row of an unchanged or rejected record remains.
databases: [sqlite]
setup: CREATE TABLE stock (ean varchar(8) PRIMARY KEY, qty integer)
runs:
  - input: {text: '{"id":{n},"qty":1,"codes":[{"kind":"own","value":"x"},{"kind":"ean","value":"E{n}"}]}', separator: "\n", repeat: 3}
    counts: {written: 3}
    rows: {stock: [[E1, 1], [E2, 1], [E3, 1]]}
  - input: |
      {"id":1,"qty":1,"codes":[{"kind":"ean","value":"E1"}]}
      {"id":2,"qty":"many","codes":[{"kind":"ean","value":"E2"}]}
    counts: {skipped: 1, rejected: 1, removed: 1}
    rejections: [{line: 2, reason: many}]
    rows: {stock: [[E1, 1], [E2, 1]]}
