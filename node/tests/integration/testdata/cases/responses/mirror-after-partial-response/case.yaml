about: After any sign of an error or of further records, a mirror changes nothing, and the run names the sign.
setup: |
  CREATE TABLE items (id integer PRIMARY KEY);
  INSERT INTO items VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9)
runs:
  - replies:
      - request: GET /items
        body: '{"items": [{"id": 0}, {"id": 1}, {"id": 2}, {"id": 3}, {"id": 4}, {"id": 5}, {"id": 6}], "errors": [{"message": "warehouse 2 timed out"}]}'
    error: [the list is incomplete, 'warehouse 2 timed out']
  - replies:
      - request: GET /items
        body: '{"items": [{"id": 0}, {"id": 1}, {"id": 2}, {"id": 3}, {"id": 4}, {"id": 5}, {"id": 6}], "success": false}'
    error: [the list is incomplete, '"success":false']
  - replies:
      - request: GET /items
        headers: {X-WP-Total: '10', X-WP-TotalPages: '2'}
        body: '{"items": [{"id": 0}, {"id": 1}, {"id": 2}, {"id": 3}, {"id": 4}, {"id": 5}, {"id": 6}]}'
    error: [the list is incomplete, 'x-wp-total is 10']
  - replies:
      - request: GET /items
        body: '{"items": [{"id": 0}, {"id": 1}, {"id": 2}, {"id": 3}, {"id": 4}, {"id": 5}, {"id": 6}], "page": 1, "pages": 2}'
    error: [the list is incomplete, 'pages is 2']
  - replies:
      - request: GET /items
        body: '{"items": [{"id": 0}, {"id": 1}, {"id": 2}, {"id": 3}, {"id": 4}, {"id": 5}, {"id": 6}], "timed_out": true}'
    error: [the list is incomplete, 'timed_out is true']
  - replies:
      - request: GET /items
        body: '{"items": [{"id": 0}, {"id": 1}, {"id": 2}, {"id": 3}, {"id": 4}, {"id": 5}, {"id": 6}], "errors": [], "error": null, "ErrorCode": 0, "total": 7}'
    counts: {written: 7, removed: 3}
    rows:
      items: [[0], [1], [2], [3], [4], [5], [6]]
