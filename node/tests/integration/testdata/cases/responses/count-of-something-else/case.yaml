about: A count next to the records makes a mirror ask before a removal. It fails the run only as the total of a list with pages.
databases: [sqlite]
setup: CREATE TABLE items (sku integer PRIMARY KEY)
runs:
  - replies: [{request: GET /items, body: '{"count": 57, "items": [{"sku": 1}, {"sku": 2}, {"sku": 3}, {"sku": 4}]}'}]
    counts: {written: 4}
    rows: {items: [[1], [2], [3], [4]]}
  - replies: &fewer [{request: GET /items, body: '{"count": 57, "items": [{"sku": 1}, {"sku": 2}, {"sku": 3}]}'}]
    error: may be incomplete (count is 57)
    removal: {reason: too_many, absent: 1}
  - action: confirm
    replies: *fewer
    todo: []
    rows: {items: [[1], [2], [3]]}
  - about: The real total outweighs it.
    replies: [{request: GET /items, body: '{"count": 57, "page": 1, "total": 2, "items": [{"sku": 1}, {"sku": 2}]}'}]
    counts: {written: 2, removed: 1}
    rows: {items: [[1], [2]]}
  - replies: [{request: GET /items, body: '{"count": 57, "offset": 0, "limit": 1, "items": [{"sku": 9}]}'}]
    error: the request has no paging, but count is 57
