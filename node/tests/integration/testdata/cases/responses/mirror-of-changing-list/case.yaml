about: A deletion between two pages hides item 4. The run fails instead of removing its row, and the next one is right.
setup: |
  CREATE TABLE items (id integer PRIMARY KEY);
  INSERT INTO items VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9)
runs:
  - replies:
      - request: GET /items?offset=0
        body: '{"items": [{"id": 0}, {"id": 1}, {"id": 2}, {"id": 3}], "total": 10}'
      - request: GET /items?offset=4
        body: '{"items": [{"id": 5}, {"id": 6}, {"id": 7}, {"id": 8}], "total": 9}'
    error: it has changed while it was read (total was 10, and then 9)
  - replies:
      - request: GET /items?offset=0
        body: '{"items": [{"id": 1}, {"id": 2}, {"id": 3}, {"id": 4}, {"id": 5}], "total": 9}'
      - request: GET /items?offset=5
        body: '{"items": [{"id": 6}, {"id": 7}, {"id": 8}, {"id": 9}], "total": 9}'
      - request: GET /items?offset=9
        body: '{"items": [], "total": 9}'
    counts: {written: 9, removed: 1}
    rows:
      items: [[1], [2], [3], [4], [5], [6], [7], [8], [9]]
