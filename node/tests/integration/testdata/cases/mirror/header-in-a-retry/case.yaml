about: The second attempt passes the first line too, and must then write the last one's header again.
databases: sqlite
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - CREATE TABLE order_lines (sku text, line text, UNIQUE (sku, line))
runs:
  - input: "sku,line,qty,note\n1,a,5,x\n2,a,6,x\n"
    counts: {written: 2}
    requests: [POST /1a/x, POST /2a/x]
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[2]]
  - input: ["sku,line,qty,note\n1,a,5,x\n2,a,6,x\n", {text: "9,a,gone,x\n", repeat: 1000}, "1,c,9,fail\n"]
    replies: [{request: POST /1c/fail, status: 500}]
    requests: [POST /1c/fail, POST /1a/x, POST /1c/fail, POST /1c/fail, POST /1c/fail]
    error: "500"
    rows:
      mirrored: [[1, 9], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
