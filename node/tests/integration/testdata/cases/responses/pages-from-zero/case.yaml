about: The default start does not skip a page 0. An API that counts from 1 may repeat page 1 or report an error instead.
databases: [sqlite]
setup: |
  CREATE TABLE items (id integer PRIMARY KEY)
runs:
  - replies:
      - request: GET /items?page=0
        body: '{"items": [{"id": 0}]}'
      - request: GET /items?page=1
        body: '{"items": [{"id": 1}]}'
    error: set paging.start to 0
  - replies:
      - request: GET /items?page=0
        body: '{"items": [{"id": 1}]}'
      - request: GET /items?page=1
        body: '{"items": [{"id": 1}]}'
      - request: GET /items?page=2
        body: '{"items": []}'
    counts: {written: 1}
    rows:
      items: [[1]]
  - replies:
      - request: GET /items?page=0
        body: '{"error": "pages start at 1"}'
      - request: GET /items?page=1
        body: '{"items": [{"id": 2}]}'
      - request: GET /items?page=2
        body: '{"items": []}'
    counts: {written: 1}
    rows:
      items: [[1], [2]]
  - integration: from-zero.yaml
    replies:
      - request: GET /items?page=0
        body: '{"items": [{"id": 0}]}'
      - request: GET /items?page=1
        body: '{"items": [{"id": 1}]}'
      - request: GET /items?page=2
        body: '{"items": []}'
    counts: {written: 2}
    rows:
      items: [[0], [1], [2]]
