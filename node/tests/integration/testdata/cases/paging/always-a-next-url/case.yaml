about: A list whose pages all name a next one ends at its total, or fails after many empty pages.
databases: [sqlite]
setup: |
  CREATE TABLE items (sku integer PRIMARY KEY)
runs:
  - about: An empty page before the total is not the end.
    replies:
      - request: GET /items
        body: '{"items": [{"sku": 1}, {"sku": 2}], "next": "?at=1", "total": 3}'
      - request: GET /items?at=1
        body: '{"items": [], "next": "?at=2", "total": 3}'
      - request: GET /items?at=2
        body: '{"items": [{"sku": 3}], "next": "?at=3", "total": 3}'
      - request: GET /items?at=3
        body: '{"items": [], "next": "?at=4", "total": 3}'
    counts: {written: 3}
    rows: {items: [[1], [2], [3]]}
  - about: The first page has all records.
    replies:
      - request: GET /items
        body: '{"items": [{"sku": 1}], "next": "?at=1", "total": 1}'
      - request: GET /items?at=1
        body: '{"items": [], "next": "?at=2", "total": 1}'
    counts: {written: 1}
  - about: No total is stated.
    replies:
      - request: GET /items
        body: '{"items": [{"sku": 4}], "next": "?at=1"}'
      - request: GET /items?at=1
        body: '{"items": [], "next": "?at=2"}'
      - request: GET /items?at=2
        body: '{"items": [], "next": "?at=1"}'
    error: more than 100 empty pages in a row
