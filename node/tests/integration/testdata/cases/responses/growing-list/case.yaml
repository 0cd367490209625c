about: Without a mirror, a list may grow while it is read.
databases: [sqlite]
setup: |
  CREATE TABLE items (id integer PRIMARY KEY)
runs:
  - replies:
      - request: GET /items?offset=0
        body: '{"items": [{"id": 0}, {"id": 1}], "total": 3}'
      - request: GET /items?offset=2
        body: '{"items": [{"id": 2}, {"id": 3}], "total": 4}'
      - request: GET /items?offset=4
        body: '{"items": [], "total": 4}'
    counts: {written: 4}
    rows:
      items: [[0], [1], [2], [3]]
