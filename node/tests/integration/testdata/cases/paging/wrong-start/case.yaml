about: The offset starts after the first record. Nothing is written.
databases: sqlite
setup: CREATE TABLE items (id integer PRIMARY KEY, total integer)
runs:
  - replies:
      - {request: "GET /items?offset=1&shop=a%26b", body: '{"items":[{"id":1,"total":5},{"id":2,"total":5}],"meta":{"total":5}}'}
      - {request: "GET /items?offset=3&shop=a%26b", body: '{"items":[{"id":3,"total":5},{"id":4,"total":5}],"meta":{"total":5}}'}
      - {request: "GET /items?offset=5&shop=a%26b", body: '{"items":[],"meta":{"total":5}}'}
    error: "after 4 records"
