about: A mirror ignores the counts of other things, and asks if a field may show that records are missing.
databases: [sqlite]
setup: |
  CREATE TABLE items (sku integer PRIMARY KEY);
  INSERT INTO items VALUES (1), (2), (3), (4), (5), (6)
runs:
  - about: Other subjects, another resource and a facet.
    replies:
      - request: GET /items
        body: >-
          {"items": [{"sku": 1}, {"sku": 2}, {"sku": 3}, {"sku": 4}, {"sku": 5}], "unread_count": 7,
          "owner": {"login": "x", "followers_count": 30}, "facets": {"payment_status": {"paid": 4, "partial": 1}}}
    counts: {written: 5, removed: 1}
    rows: {items: [[1], [2], [3], [4], [5]]}
  - about: The total outweighs a cursor.
    replies:
      - request: GET /items
        body: '{"items": [{"sku": 1}, {"sku": 2}, {"sku": 3}, {"sku": 4}], "total": 4, "paging": {"cursors": {"after": "a"}}}'
    counts: {written: 4, removed: 1}
    rows: {items: [[1], [2], [3], [4]]}
  - about: Without absent rows, there is no question.
    replies:
      - request: GET /items
        body: '{"items": [{"sku": 1}, {"sku": 2}, {"sku": 3}, {"sku": 4}], "stats": {"total": 9}}'
    counts: {written: 4}
  - replies: &doubtful
      - request: GET /items
        body: '{"items": [{"sku": 1}, {"sku": 2}, {"sku": 3}, {"sku": 7}], "stats": {"total": 9}}'
    error: may be incomplete (stats.total is 9)
    removal: {reason: too_many, absent: 1}
    rows: {items: [[1], [2], [3], [4], [7]]}
  - action: confirm
    replies: *doubtful
    todo: []
    rows: {items: [[1], [2], [3], [7]]}
  - about: A later page is missing.
    integration: paged.yaml
    replies:
      - {request: GET /items, body: '{"items": [{"sku": 1}, {"sku": 2}], "next": "b"}'}
      - {request: "GET /items?cursor=b", status: 404}
    error: the API returned 404; check request.paging (page 2)
  - about: The pages end before an uncertain total.
    replies:
      - {request: GET /items, body: '{"items": [{"sku": 1}, {"sku": 2}], "next": "b", "stats": {"total": 4}}'}
      - {request: "GET /items?cursor=b", body: '{"items": [{"sku": 3}], "stats": {"total": 4}}'}
    error: may be incomplete (stats.total is 4)
    removal: {reason: too_many, absent: 1}
