about: If a foreign key protects an absent row, none is removed until the file is resent.
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
  - CREATE TABLE users (sku integer, FOREIGN KEY (sku) REFERENCES mirrored (sku))
  - INSERT INTO users VALUES (4)
runs:
  - input: "sku,qty\n1,1\n2,1\n"
    error: a foreign key or trigger protects
  - before: DELETE FROM users
    action: resend
    counts: {written: 2, removed: 2}
    rows:
      mirrored: [[1, 1], [2, 1]]
