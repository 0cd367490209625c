about: An empty page arrives before the first page's total is reached. Nothing is written.
databases: sqlite
setup: CREATE TABLE items (id integer PRIMARY KEY, total integer)
runs:
  - replies:
      - {request: "GET /items?page=1&shop=a%26b", body: '{"items":[{"id":0,"total":5},{"id":1,"total":5}],"meta":{"total":5}}'}
      - {request: "GET /items?page=2&shop=a%26b", body: '{"items":[],"meta":{"total":0}}'}
    error: "is empty, but meta.total is 5"
