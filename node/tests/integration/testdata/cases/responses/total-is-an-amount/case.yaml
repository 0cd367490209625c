about: The total of an order does not count its lines.
databases: [sqlite]
setup: |
  CREATE TABLE items (id integer PRIMARY KEY)
runs:
  - replies:
      - request: GET /items
        body: '{"id": 1001, "total": 120, "items": [{"id": 1}, {"id": 2}]}'
    counts: {written: 2}
    rows:
      items: [[1], [2]]
