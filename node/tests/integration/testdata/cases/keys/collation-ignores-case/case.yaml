about: Keys that differ only in case collide if the column's collation ignores case, and otherwise have their own rows.
databases: [mariadb]
setup: CREATE TABLE stock (sku varchar(9) COLLATE utf8mb4_general_ci PRIMARY KEY, qty integer) CHARACTER SET utf8mb4
runs:
  - input: "sku,qty\nab,1\nAB,2\nc,3\n"
    counts: {written: 2, rejected: 1}
    rejections: [{line: 3, reason: ['the key sku = "AB" differs', use a collation that distinguishes case]}]
    rows: {stock: [[ab, 1], [c, 3]]}
  - action: resend
    line: 3
    state: refused
    error: use a collation that distinguishes case
  - before: ALTER TABLE stock MODIFY sku varchar(9) COLLATE utf8mb4_bin
    action: resend
    line: 3
    rows: {stock: [[ab, 1], [AB, 2], [c, 3]]}
  - input: "sku,qty\nab,4\nAB,5\n"
    counts: {written: 2}
    rows: {stock: [[ab, 4], [AB, 5], [c, 3]]}
