about: Overlapping pages hide item 4, so the run fails instead of removing its row.
databases: [sqlite]
setup: |
  CREATE TABLE items (sku integer PRIMARY KEY);
  INSERT INTO items VALUES (1), (2), (3), (4), (5), (6)
runs:
  - about: The repeated record fills the total.
    replies:
      - request: GET /items?page=1
        body: '{"items": [{"sku": 1}, {"sku": 2}, {"sku": 3}], "total": 6}'
      - request: GET /items?page=2
        body: '{"items": [{"sku": 3}, {"sku": 5}, {"sku": 6}], "total": 6}'
      - request: GET /items?page=3
        body: '{"items": [], "total": 6}'
    error: pages 1 and 2 have the same record
  - about: No total is stated.
    replies:
      - request: GET /items?page=1
        body: '{"items": [{"sku": 1}, {"sku": 2}, {"sku": 3}]}'
      - request: GET /items?page=2
        body: '{"items": [{"sku": 3}, {"sku": 5}, {"sku": 6}]}'
      - request: GET /items?page=3
        body: '{"items": []}'
    error: pages 1 and 2 have the same record
  - about: The record has changed meanwhile.
    replies:
      - request: GET /items?page=1
        body: '{"items": [{"sku": 1}, {"sku": 2}, {"sku": 3, "stock": 1}], "total": 6}'
      - request: GET /items?page=2
        body: '{"items": [{"sku": 3, "stock": 0}, {"sku": 5}, {"sku": 6}], "total": 6}'
      - request: GET /items?page=3
        body: '{"items": [], "total": 6}'
    error: pages 1 and 2 have the same key
  - about: Equal records within a page are ordinary.
    replies:
      - request: GET /items?page=1
        body: '{"items": [{"sku": 1}, {"sku": 2}, {"sku": 3}, {"sku": 3}]}'
      - request: GET /items?page=2
        body: '{"items": [{"sku": 4}, {"sku": 5}, {"sku": 6}]}'
      - request: GET /items?page=3
        body: '{"items": []}'
    counts: {written: 7}
