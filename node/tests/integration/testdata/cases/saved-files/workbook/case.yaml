about: A table away from the corner, with numbers as text and a header on each page, gives the same rows.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(40) PRIMARY KEY, name varchar(20), qty bigint)
runs:
  - input:
      workbook: [[""], ["", " sku ", name, qty], ["", "007", Grün, " 12 "], [""], ["", sku, name, qty], ["", B, Nut, "<c><v>34</v></c>"]]
    counts: {written: 2, skipped: 1}
    rows:
      stock: [["007", Grün, 12], [B, Nut, 34]]
