about: One date with the month first fails a file whose other dates would be misread. One with dots rejects only its record.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, due date)
runs:
  - input: "sku;due\nA;03/04/2027\nB;03/15/2027\n"
    error: '"03/04/2027" in line 2 could be misread'
  - input: "sku;due\nA;03/04/2027\nB;15.03.2027\n"
    counts: {written: 1, rejected: 1}
    rejections: [{line: 3, reason: dd/MM/yyyy}]
    rows:
      stock: [[A, "2027-04-03"]]
