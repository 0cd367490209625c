about: Subtotals, the grand total and a remark below it are no records. An article called Total between the records is one.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(40) PRIMARY KEY, name varchar(20), qty bigint)
runs:
  - input: |
      sku;name;qty
      A;Bolt;1
      B;Nut;2
      Total;Engine oil;3
      North Total;;6
      C;Pin;4
      South Total;;4
      Grand Total;;10

      Exported on 1 March 2027;;
    counts: {written: 4, rejected: 4}
    rejections:
      - {line: 5, reason: the total of the rows above it}
      - {line: 7, reason: the total of the rows above it}
      - {line: 8, reason: the total of the rows above it}
      - {line: 10, reason: a remark}
    rows:
      stock: [[A, Bolt, 1], [B, Nut, 2], [Total, Engine oil, 3], [C, Pin, 4]]
