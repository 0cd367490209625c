about: The step tells a from A, but only in PostgreSQL are they two rows. Elsewhere A is rejected, and the row retains the values of a.
setup:
  - sqlite: CREATE TABLE mirrored (sku text COLLATE NOCASE UNIQUE, qty integer)
    postgres: CREATE TABLE mirrored (sku text UNIQUE, qty integer)
    mariadb: CREATE TABLE mirrored (sku varchar(9) UNIQUE, qty integer)
runs:
  - input: "sku,qty\na,1\nA,5\nb,2\nb,2\n"
    counts: {default: {written: 2, skipped: 1, rejected: 1}, postgres: {written: 3, skipped: 1}}
    rejections: {default: [{line: 3, reason: would overwrite its row}], postgres: []}
    rows:
      SELECT qty FROM mirrored: {postgres: [[1], [5], [2]], default: [[1], [2]]}
  - input: "sku,qty\na,1\nb,2\n"
    counts: {skipped: 2, removed: {postgres: 1}}
    rows:
      SELECT qty FROM mirrored: [[1], [2]]
