about: Without a mirror, only a repeated record with an ID shows that pages overlap.
databases: [sqlite]
setup: |
  CREATE TABLE items (sku integer)
runs:
  - about: Item 3 is on no page.
    replies:
      - request: GET /items?page=1
        body: '{"items": [{"id": 1, "sku": 1}, {"id": 2, "sku": 2}]}'
      - request: GET /items?page=2
        body: '{"items": [{"id": 2, "sku": 2}, {"id": 4, "sku": 4}]}'
      - request: GET /items?page=3
        body: '{"items": []}'
    error: pages 1 and 2 have the same record
  - about: Records without an ID can be equal.
    replies:
      - request: GET /items?page=1
        body: '{"items": [{"sku": 1}, {"sku": 2}]}'
      - request: GET /items?page=2
        body: '{"items": [{"sku": 2}, {"sku": 4}]}'
      - request: GET /items?page=3
        body: '{"items": []}'
    counts: {written: 4}
    rows: {items: [[1], [2], [2], [4]]}
