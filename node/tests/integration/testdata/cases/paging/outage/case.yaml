about: The API responds with 404 to everything after the first request. Nothing is written.
databases: sqlite
setup: CREATE TABLE items (id integer PRIMARY KEY, total integer)
runs:
  - replies:
      - {request: "GET /items?page=1&shop=a%26b", body: '{"items":[{"id":0,"total":5},{"id":1,"total":5}]}'}
      - {request: "GET /items?page=${any}&shop=a%26b", status: 404}
    error: "returned 404, but the first page now fails too"
