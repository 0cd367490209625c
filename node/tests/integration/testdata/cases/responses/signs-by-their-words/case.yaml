about: A mirror removes nothing if any field around the records shows that some are missing.
databases: [sqlite]
setup: |
  CREATE TABLE items (sku integer PRIMARY KEY);
  INSERT INTO items VALUES (1), (2), (3)
runs:
  - about: A nested flag.
    replies:
      - request: GET /items
        body: '{"items": [{"sku": 1}, {"sku": 2}], "properties": {"exceededTransferLimit": true}}'
    error: properties.exceededTransferLimit is true
  - about: A total as text.
    replies:
      - request: GET /items
        body: '{"items": [{"sku": 1}, {"sku": 2}], "paginationOutput": {"totalEntries": "3"}}'
    error: paginationOutput.totalEntries is 3
  - about: A cursor that is an object.
    replies:
      - request: GET /items
        body: '{"items": [{"sku": 1}, {"sku": 2}], "LastEvaluatedKey": {"sku": {"N": "2"}}}'
    error: LastEvaluatedKey names a next page
  - about: Amounts, timings and page sizes are no totals.
    replies:
      - request: GET /items
        body: '{"items": [{"sku": 1}, {"sku": 2}, {"sku": 3}], "totalAmount": 90, "timing": {"total": 35}, "hitsPerPage": 20}'
    counts: {written: 3}
