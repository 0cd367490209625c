about: A computed field in an inner list of a copied element is absent or null as its input is.
databases: [sqlite]
setup: |
  CREATE TABLE notes (sku varchar(8) PRIMARY KEY, label text);
  INSERT INTO notes VALUES ('A', 'old'), ('B', 'old'), ('C', 'old'), ('D', 'old')
runs:
  - input: |
      {"boxes": [
        {"number": 2, "content": {"lines": [{"sku": "A", "note": "new"}, {"sku": "B", "note": null}]}},
        {"number": 1, "content": {"lines": [{"sku": "C"}, {"sku": "D", "note": null}]}}]}
    counts: {written: 1}
    rows:
      notes: [[A, NEW], [B, null], [C, old], [D, null]]
  - about: So is a field of the element itself.
    integration: direct.yaml
    input: '{"boxes": [{"number": 1, "sku": "A"}, {"number": 2, "sku": "C", "note": null}]}'
    counts: {written: 1}
    rows:
      notes: [[A, NEW], [B, null], [C, null], [D, null]]
