about: The field of the cursor is misspelled. Nothing is written.
databases: sqlite
setup: CREATE TABLE items (id integer PRIMARY KEY, total integer)
runs:
  - replies:
      - {request: "GET /items?shop=a%26b", body: '{"items":[{"id":0,"total":5},{"id":1,"total":5}],"meta":{"total":5},"next":{"cursor":2}}'}
    error: "no value in next.cursr, but next.cursor names a next page"
