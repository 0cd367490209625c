about: The label of a fixed-width total can cross the columns.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input: |
      A   Bolt      000012
      B   Nut       000030
      GRAND TOTAL   000042
    counts: {written: 2, rejected: 1}
    rejections: [{line: 3, reason: the total of the rows above it}]
    rows:
      stock: [[A, 12], [B, 30]]
