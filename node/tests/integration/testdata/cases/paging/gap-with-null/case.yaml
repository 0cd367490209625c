about: A page in the middle has a null list. Nothing is written.
databases: sqlite
setup: CREATE TABLE items (id integer PRIMARY KEY, total integer)
runs:
  - replies:
      - {request: "GET /items?page=1&shop=a%26b", body: '{"items":[{"id":0,"total":5},{"id":1,"total":5}]}'}
      - {request: "GET /items?page=2&shop=a%26b", body: '{"items":null}'}
      - {request: "GET /items?page=3&shop=a%26b", body: '{"items":[{"id":4,"total":5}]}'}
      - {request: "GET /items?page=0&shop=a%26b", body: '{"items":[{"id":0,"total":5},{"id":1,"total":5}]}'}
    error: "has no list, but the page after it has records"
