about: An update and an insert reject what a column would round too. SQLite ignores the size of a type, so only its floating point rounds.
setup:
  - mariadb: CREATE TABLE prices (sku varchar(8), `net price` numeric(10,2))
    default: CREATE TABLE prices (sku varchar(8), "net price" numeric(10,2))
  - CREATE TABLE history (weight double precision)
  - INSERT INTO prices VALUES ('A', 1), ('B', 1), ('C', 1)
runs:
  - input: |
      sku;price;weight
      A;2.5;0.5
      B;0.0049;1.5
      C;2;9007199254740993
    counts: {sqlite: {written: 2, rejected: 1}, default: {written: 1, rejected: 2}}
    rejections:
      - postgres: {line: 3, reason: the column net price}
        mariadb: {line: 3, reason: the column net price}
      - {line: 4, reason: the column weight}
    rows:
      prices: [[A, 2.5], [B, {sqlite: 0.0049, default: 1}], [C, 1]]
      history: {sqlite: [[0.5], [1.5]], default: [[0.5]]}
