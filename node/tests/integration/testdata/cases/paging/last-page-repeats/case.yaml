about: An API may repeat its last page once the total is reached.
databases: sqlite
setup: CREATE TABLE items (id integer PRIMARY KEY, total integer)
runs:
  - replies:
      - {request: "GET /items?page=1&shop=a%26b", body: '{"items":[{"id":0,"total":5},{"id":1,"total":5}],"meta":{"total":5}}'}
      - {request: "GET /items?page=2&shop=a%26b", body: '{"items":[{"id":2,"total":5},{"id":3,"total":5}],"meta":{"total":5}}'}
      - {request: "GET /items?page=3&shop=a%26b", body: '{"items":[{"id":4,"total":5}],"meta":{"total":5}}'}
      - {request: "GET /items?page=4&shop=a%26b", body: '{"items":[{"id":4,"total":5}],"meta":{"total":5}}'}
    counts: {written: 5}
    rows:
      items: [[0, 5], [1, 5], [2, 5], [3, 5], [4, 5]]
  - about: The last page is full.
    replies:
      - {request: "GET /items?page=1&shop=a%26b", body: '{"items":[{"id":0,"total":6},{"id":1,"total":6}],"meta":{"total":6}}'}
      - {request: "GET /items?page=2&shop=a%26b", body: '{"items":[{"id":2,"total":6},{"id":3,"total":6}],"meta":{"total":6}}'}
      - {request: "GET /items?page=3&shop=a%26b", body: '{"items":[{"id":4,"total":6},{"id":5,"total":6}],"meta":{"total":6}}'}
      - {request: "GET /items?page=4&shop=a%26b", body: '{"items":[{"id":4,"total":6},{"id":5,"total":6}],"meta":{"total":6}}'}
    counts: {written: 6}
    rows:
      items: [[0, 6], [1, 6], [2, 6], [3, 6], [4, 6], [5, 6]]
  - about: A count of only its own page does not show the end.
    replies:
      - {request: "GET /items?page=${any}&shop=a%26b", body: '{"items":[{"id":6,"total":6},{"id":7,"total":6}],"meta":{"count":2}}'}
    error: page 2 repeats
