about: A CSV file gives the same rows however it was saved, or the run names the cause.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(40) PRIMARY KEY, name varchar(20), qty bigint)
runs:
  - about: Unicode text from a spreadsheet, with empty rows and a separator at the end.
    input: {text: "\uFEFFsku\tname\tqty\t\r\n007\tGrün\t1\t\r\n\t\t\t\r\nB\t\"Nut, hex\"\t 2 \t\r\n", charset: utf-16le}
    counts: {written: 2}
    rows:
      stock: [["007", Grün, 1], [B, "Nut, hex", 2]]
  - about: Two files were joined, each with its header and byte order mark.
    input: "\uFEFFsku;name;qty\n007;Grün;3\n\uFEFFsku;name;qty\nB;Nut;4\n"
    counts: {written: 2, skipped: 1}
    rows:
      stock: [["007", Grün, 3], [B, Nut, 4]]
  - about: A spreadsheet has rounded a long integer.
    input: "sku;name;qty\n007;Grün;4.00638E+12\nB;Nut;1.2E+03\n"
    counts: {written: 1, rejected: 1}
    rejections: [{line: 2, reason: a spreadsheet has shortened it}]
    rows:
      stock: [["007", Grün, 3], [B, Nut, 1200]]
  - input: "Stock report\n\nsku;name;qty\nB;Nut;5\n"
    error: [Stock report, source.skip]
