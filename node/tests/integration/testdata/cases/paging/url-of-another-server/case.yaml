about: The next page is on another server, which gets no request. Nothing is written.
databases: sqlite
setup: CREATE TABLE items (id integer PRIMARY KEY, total integer)
runs:
  - replies:
      - {request: "GET /items?shop=a%26b", body: '{"items":[{"id":0,"total":5},{"id":1,"total":5}],"meta":{"total":5},"next":{"url":"${other}/items?offset=2&shop=a%26b"}}'}
    error: "not below the connection's URL"
