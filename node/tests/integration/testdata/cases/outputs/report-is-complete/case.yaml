about: A scheduled report with an invalid row fails, unless the user has chosen to omit such rows.
databases: [sqlite]
source_setup: |
  CREATE TABLE stock (sku text, qty integer);
  INSERT INTO stock VALUES ('A', 1), (NULL, 2)
runs:
  - error: "sku: a value is required"
  - integration: reject.yaml
    counts: {written: 1, rejected: 1}
    rejections: [{line: 2, reason: "sku: a value is required"}]
    files: {stock.csv: "sku,qty\nA,1\n"}
