about: Commas between the columns suggest that 2.375 is a fraction.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input: "sku,qty\nA,2.375\nB,12.500\nC,4\n"
    error: [separated by commas, '"2.375" in line 2 could be misread', source.delimiter]
  - about: A value confirms the decimal comma.
    input: "sku,qty\nA,2.375\nB,\"1,5\"\n"
    counts: {written: 2}
    rows:
      stock: [[A, 2375], [B, 1.5]]
  - input: "sku;qty\nA;3.375\n"
    counts: {written: 1}
    rows:
      stock: [[A, 3375], [B, 1.5]]
  - integration: delimiter.yaml
    input: "sku,qty\nA,4.375\n"
    counts: {written: 1}
    rows:
      stock: [[A, 4375], [B, 1.5]]
