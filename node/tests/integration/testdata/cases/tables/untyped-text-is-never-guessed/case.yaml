about: Text without a type is rejected if the database would read it in its own notation. SQLite converts only numbers.
setup:
  postgres: CREATE TABLE prices (sku varchar(8) PRIMARY KEY, price numeric, due date, note text)
  default: CREATE TABLE prices (sku varchar(8) PRIMARY KEY, price numeric(10,2), due date, note text)
runs:
  - input: |
      sku;price;due;note
      A;1250;2027-04-03;1.250
      B;1.250;2027-04-03;x
      C;1;03.04.2027;x
      D;1;25.04.27;x
      E;1,25;2027-04-03;x
      F;7.5;20270403;03.04.27
    counts: {sqlite: {written: 5, rejected: 1}, default: {written: 2, rejected: 4}}
    rejections:
      sqlite:
        - {line: 3, reason: [the column price, type to decimal]}
      default:
        - {line: 3, reason: [the column price, type to decimal]}
        - {line: 4, reason: [the column due, type to date, date_format]}
        - {line: 5, reason: the column due}
        - {line: 6, reason: guess the decimal mark}
    rows:
      SELECT sku, price FROM prices WHERE note IN ('1.250', '03.04.27'): [[A, 1250], [F, 7.5]]
  - about: Only one day is possible, so the database stores that or rejects the form.
    input: "sku;price;due;note\nG;1;10.10.2027;y\nH;1;12/25/2027;y\nI;1;4 Mar 2027;y\nJ;1;2027/3/4;z\n"
    counts: {mariadb: {written: 1, rejected: 3}, default: {written: 4}}
    rejections:
      mariadb: [{line: 2, reason: due}, {line: 3, reason: due}, {line: 4, reason: due}]
    rows:
      SELECT sku, due FROM prices WHERE note = 'y':
        postgres: [[G, "2027-10-10"], [H, "2027-12-25"], [I, "2027-03-04"]]
        mariadb: []
        sqlite: [[G, 10.10.2027], [H, 12/25/2027], [I, 4 Mar 2027]]
