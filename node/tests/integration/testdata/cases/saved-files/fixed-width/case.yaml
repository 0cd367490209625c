about: A line whose columns are shifted or cut is rejected, instead of giving another quantity.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(40) PRIMARY KEY, name varchar(20), qty bigint)
runs:
  - about: The umlaut counts as one position.
    input: "A Grün  0012\r\nB Nut   0034\r\nC Pin   0056"
    counts: {written: 3}
    rows:
      stock: [[A, Grün, 12], [B, Nut, 34], [C, Pin, 56]]
  - input: "A Grün 1200\nB Nut   0035\nC Pin   0057\nD Cap\t1000\nE Rod   12"
    counts: {written: 2, rejected: 3}
    rejections:
      - {line: 1, reason: source.byte_positions}
      - {line: 4, reason: a tab}
      - {line: 5, reason: seems truncated}
    rows:
      stock: [[A, Grün, 12], [B, Nut, 35], [C, Pin, 57]]
  - about: An editor has removed the spaces at the end of each line.
    input: "A Grün  120\nB Nut   3\nC Pin   5700\nD Cap   1"
    counts: {written: 4}
    rows:
      stock: [[A, Grün, 120], [B, Nut, 3], [C, Pin, 5700], [D, Cap, 1]]
