about: An entry that lacks a column fails the archive by name, before any entry is written.
databases: sqlite
setup:
  - CREATE TABLE stock (sku text PRIMARY KEY, qty integer)
  - INSERT INTO stock VALUES ('A', 1)
runs:
  - input: {zip: {a.csv: "sku,qty\nA,10\n", b.csv: "sku,qty\nB,20\n", c.csv: "sku,amount\nC,30\n"}}
    error: the file c.csv has no column "qty", so this attempt wrote nothing
  - input: {zip: {a.csv: "sku,amount\nA,10\n", b.csv: "sku,qty\nB,20\n"}}
    error: the file a.csv has no column "qty"
  - about: The header of a later entry cannot be read.
    input: {zip: {a.csv: "sku,qty\nA,10\n", b.csv: {text: "sku,qty\nB,20\n", gzip: true}}}
    error: "cannot read the input: b.csv"
  - about: Empty entries, other orders, further columns and entries that are not selected are accepted.
    input: {zip: {a.csv: "sku,qty\nA,10\n", b.csv: "", c.csv: "qty,note,sku\n30,new,C\n", d.txt: "other\n1\n"}}
    counts: {written: 2}
    rows:
      stock: [[A, 10], [C, 30]]
