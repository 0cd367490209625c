about: A rejected record retains its row, also if its key is written in another notation.
setup:
  - sqlite: CREATE TABLE mirrored (sku integer, qty integer, code text COLLATE NOCASE, at text, UNIQUE (sku, code, at))
    postgres: CREATE TABLE mirrored (sku integer, qty integer, code text, at timestamptz, UNIQUE (sku, code, at))
    mariadb: CREATE TABLE mirrored (sku integer, qty integer, code varchar(9), at datetime(6), UNIQUE (sku, code, at))
runs:
  - input: "sku,qty,code,at\n7,1,a,2027-03-01T10:00:00Z\n7,2,b,2027-03-01T10:00:00Z\n7,3,a,2027-03-02T10:00:00Z\n8,4,a,2027-03-01T10:00:00Z\n"
    counts: {written: 4}
    rows:
      SELECT qty FROM mirrored: [[1], [2], [3], [4]]
  - before: INSERT INTO mirrored (qty) VALUES (5)
    input:
      postgres: "sku,qty,code,at\n007,x,a,2027-03-01T10:00:00.000Z\n7,x,b,2027-03-01T10:00:00Z\n8,6,a,2027-03-01T10:00:00Z\n"
      default: "sku,qty,code,at\n007,x,a,2027-03-01T10:00:00.000Z\n7,x,B,2027-03-01T10:00:00Z\n8,6,a,2027-03-01T10:00:00Z\n"
    counts: {written: 1, rejected: 2, removed: 2}
    rejections: [{line: 2, reason: qty}, {line: 3, reason: qty}]
    rows:
      SELECT qty FROM mirrored: [[1], [2], [6]]
