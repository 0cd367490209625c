about: A page in the middle is missing. Nothing is written.
databases: sqlite
setup: CREATE TABLE items (id integer PRIMARY KEY, total integer)
runs:
  - replies:
      - {request: "GET /items?page=1&shop=a%26b", body: '{"items":[{"id":0,"total":5},{"id":1,"total":5}]}'}
      - {request: "GET /items?page=2&shop=a%26b", status: 404}
      - {request: "GET /items?page=3&shop=a%26b", body: '{"items":[{"id":4,"total":5}]}'}
      - {request: "GET /items?page=0&shop=a%26b", body: '{"items":[{"id":0,"total":5},{"id":1,"total":5}]}'}
    error: "returned 404, but the page after it has records"
