about: A lookup requests each key once, also if it has no match. An error in its response fails the run.
databases: sqlite
setup: |
  CREATE TABLE prices (sku text, price integer);
  INSERT INTO prices VALUES ('A', 3), ('A', 1), ('A', 2)
runs:
  - input: |
      [{"customer":"C1","lines":[{"sku":"A"},{"sku":"B"}]},
       {"customer":"C9","lines":[]},
       {"customer":"C9","lines":[]},
       {"customer":"C1","lines":[{"sku":"A"}]}]
    replies:
      - {request: GET /customers/C1, body: '{"name":"Ada"}'}
      - {request: GET /customers/C9, status: 404}
    counts: {written: 2, skipped: 2}
    requests: [GET /customers/C1, GET /customers/C9]
    files:
      enriched.csv: "name,price\nAda,1\nAda,\nAda,1\n"
  - input: '{"customer":"C2","lines":[]}'
    replies: [{request: GET /customers/C2, body: '{"error":"export failed"}'}]
    error: export failed
