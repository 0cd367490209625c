about: The numeric and date columns of a query need no type, whatever the source's notation.
source_setup: |
  CREATE TABLE items (sku varchar(8), price numeric(10,3), due date, seen timestamp, opens time);
  INSERT INTO items VALUES ('A', 1.250, '2027-04-03', NULL, '10:30:00'), ('B', 2.375, '2027-04-03', '2027-04-03 10:00:00', NULL)
setup: CREATE TABLE prices (sku varchar(8) PRIMARY KEY, price numeric(10,3), due date, seen text, opens time)
runs:
  - counts: {written: 2}
    rows:
      SELECT sku, price FROM prices: [[A, 1.25], [B, 2.375]]
