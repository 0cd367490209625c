about: A 404 arrives before the total is reached. Nothing is written.
databases: sqlite
setup: CREATE TABLE items (id integer PRIMARY KEY, total integer)
runs:
  - replies:
      - {request: "GET /items?page=1&shop=a%26b", body: '{"items":[{"id":0,"total":5},{"id":1,"total":5}],"meta":{"total":5}}'}
      - {request: "GET /items?page=2&shop=a%26b", status: 404}
      - {request: "GET /items?page=3&shop=a%26b", status: 404}
    error: "after 2 records, the next page returned 404, but meta.total is 5"
