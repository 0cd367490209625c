about: An empty or null list deletes the stored elements, and an absent one does not.
setup: |
  CREATE TABLE parts (id varchar(8), sku varchar(8));
  INSERT INTO parts VALUES ('1', 'A'), ('2', 'B'), ('3', 'C')
runs:
  - input: |
      {"id": "1"}
      {"id": "2", "lines": []}
      {"id": "3", "lines": null}
    counts: {written: 3}
    rows:
      parts: [[1, A]]
    requests:
      - PATCH /orders {"id":"1"}
      - PATCH /orders {"id":"2","skus":[]}
      - PATCH /orders {"id":"3","skus":[]}
