about: No request is sent for an archive whose later entry lacks a column, so its correction repeats none.
runs:
  - input: {name: stock.zip, zip: {a.xlsx: {workbook: [[sku, qty], [A, "10"]]}, b.xlsx: {workbook: [[sku, amount], [B, "20"]]}}}
    error: the file b.xlsx has no column "qty"
  - input: {name: corrected.zip, zip: {a.xlsx: {workbook: [[sku, qty], [A, "10"]]}, b.xlsx: {workbook: [[sku, qty], [B, "20"]]}}}
    counts: {written: 2}
    requests:
      - POST /stock {"sku":"A","qty":10}
      - POST /stock {"sku":"B","qty":20}
