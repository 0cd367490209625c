about: The text of a query's rows is checked like that of a file.
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
source_setup: |
  CREATE TABLE levels (sku varchar(20), qty varchar(20));
  INSERT INTO levels VALUES ('A', '2.375'), ('B', '2.5')
runs:
  - error: ['has "2.5" in record 2', '"2.375" in record 1 could be misread']
  - source_before: UPDATE levels SET qty = replace(qty, '.', ',')
    counts: {written: 2}
    rows:
      stock: [[A, 2.375], [B, 2.5]]
