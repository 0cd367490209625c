about: The type of one column does not make the others unknown.
databases: [sqlite]
warnings: []
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
source_setup: |
  CREATE TABLE levels (sku varchar(20), qty numeric(12,3));
  INSERT INTO levels VALUES ('A', 2.375), ('B', 1.25)
runs:
  - counts: {written: 2}
    rows:
      stock: [[A, 2.375], [B, 1.25]]
