about: The total in the first element of an array describes the records in its second.
databases: [sqlite]
setup: |
  CREATE TABLE items (sku integer PRIMARY KEY);
  INSERT INTO items VALUES (1), (2), (3)
runs:
  - about: One record is missing.
    replies:
      - request: GET /items
        body: '[{"pages": 2, "total": 3}, [{"sku": 1}, {"sku": 2}]]'
    error: total is 3
  - about: The list is complete.
    replies:
      - request: GET /items
        body: '[{"pages": 1, "total": 3}, [{"sku": 1}, {"sku": 2}, {"sku": 3}]]'
    counts: {written: 3}
