about: A trailer that looks like a record is recognized by source.footer.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input: "1A   0012\n1B   0030\n900020042\n"
    counts: {written: 2, skipped: 1}
    rows:
      stock: [[A, 12], [B, 30]]
  - input: "1A   0013\n1B   0031\n"
    error: line 2 should be the footer
