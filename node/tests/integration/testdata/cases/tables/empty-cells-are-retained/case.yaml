about: An empty cell leaves the stored value, and is NULL in a new row.
setup:
  - CREATE TABLE stock (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO stock VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - input: "sku,qty\n1,\n2,7\n5,\n"
    counts: {written: 3}
    rows:
      stock: [[1, 1], [2, 7], [3, 1], [4, 1], [5, null]]
