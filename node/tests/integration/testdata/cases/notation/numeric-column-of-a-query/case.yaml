about: The decimal comma of a source does not apply to a numeric column.
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
source_setup: |
  CREATE TABLE levels (sku varchar(20), qty numeric(12,3));
  INSERT INTO levels VALUES ('A', 2.375), ('B', 1.25)
runs:
  - counts: {written: 2}
    rows:
      stock: [[A, 2.375], [B, 1.25]]
  - about: A number retains all its digits.
    source_before: {postgres: "ALTER TABLE levels ALTER qty TYPE numeric(24,3); INSERT INTO levels VALUES ('C', 12345678901234567.891)", default: "INSERT INTO levels VALUES ('C', 1000)"}
    before: {postgres: "ALTER TABLE stock ALTER qty TYPE numeric(24,3)", default: "DELETE FROM stock"}
    counts: {written: 3}
    rows:
      stock: [[A, 2.375], [B, 1.25], [C, {postgres: 12345678901234567.891, default: 1000}]]
