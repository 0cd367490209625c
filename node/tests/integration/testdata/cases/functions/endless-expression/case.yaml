about: An expression that does not end fails its own run, and the next file is loaded.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(8) PRIMARY KEY, rest integer)
runs:
  - input: "sku;qty\nA;4\nB;3\n"
    error: "steps.0.compute.expression ran for more than 30s for the record in line 3"
  - input: "sku;qty\nC;2\n"
    counts: {written: 1}
    rows:
      stock: [[C, 0]]
