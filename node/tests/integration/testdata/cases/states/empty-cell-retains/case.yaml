about: By default, an empty cell retains the stored value, even in a NOT NULL column, and a new row gets the column's default.
setup: |
  CREATE TABLE items (sku varchar(8) PRIMARY KEY, name varchar(20) NOT NULL, qty integer DEFAULT 1, note varchar(20));
  INSERT INTO items VALUES ('A', 'Bolt', 5, 'M8')
runs:
  - input: |
      sku;name;qty;note
      A;;;
      B;Nut;;
    counts: {written: 2}
    rows:
      items: [[A, Bolt, 5, M8], [B, Nut, 1, null]]
