about: A lookup fails the run if its list continues on another page, but not for the total of an order.
databases: [sqlite]
setup: |
  CREATE TABLE items (id integer PRIMARY KEY)
runs:
  - input: "order\nA\n"
    replies:
      - request: GET /items?order=A
        body: '{"items": [{"id": 1}], "has_more": true, "total": 2}'
    error: a lookup reads one page, but has_more is true
  - input: "order\nB\n"
    replies:
      - request: GET /items?order=B
        body: '{"order": "B", "total": 120, "items": [{"id": 1}, {"id": 2}]}'
    counts: {written: 1}
    rows:
      items: [[1], [2]]
