about: The response announces more records, but has no link. Nothing is written.
databases: sqlite
setup: CREATE TABLE items (id integer PRIMARY KEY, total integer)
runs:
  - replies:
      - {request: "GET /items?shop=a%26b", body: '{"items":[{"id":0,"total":5},{"id":1,"total":5}],"has_more":true}'}
    error: "no Link header with a next page, but has_more is true"
