about: A reply can have an expression. An unchanged record gives 204, and one that the table rejects gets no reply.
databases: [sqlite]
setup: CREATE TABLE price (sku TEXT PRIMARY KEY, cents INTEGER CHECK (cents > 0))
runs:
  - input: '{"sku": "A1", "cents": 5}'
    response: '201 {"label":"a1"}'
    counts: {written: 1}
    rows: {price: [[A1, 5]]}
  - input: '{"sku": "A1", "cents": 5}'
    response: '204 '
    counts: {skipped: 1}
  - input: '{"sku": "B2", "cents": -1}'
    error: CHECK
    response: '422 '
  - input: '{"sku": "B2", "cents": 1, "times": 2100000}'
    error: exceeds the limit of 4 MiB
    response: '422 '
