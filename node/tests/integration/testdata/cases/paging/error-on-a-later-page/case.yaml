about: An empty page reports an error. Nothing is written.
databases: sqlite
setup: CREATE TABLE items (id integer PRIMARY KEY, total integer)
runs:
  - replies:
      - {request: "GET /items?page=1&shop=a%26b", body: '{"items":[{"id":0,"total":5},{"id":1,"total":5}],"meta":{"total":5}}'}
      - {request: "GET /items?page=2&shop=a%26b", body: '{"items":[],"error":"export failed"}'}
    error: [export failed, (page 2)]
