about: With erase, an empty cell stores NULL, but a column that the workbook lacks changes nothing.
setup: |
  CREATE TABLE items (sku varchar(8) PRIMARY KEY, note varchar(20), place varchar(20));
  INSERT INTO items VALUES ('A', 'M8', 'north')
runs:
  - input: {workbook: [[sku, note], [A, ""]]}
    counts: {written: 1}
    rows:
      items: [[A, null, north]]
