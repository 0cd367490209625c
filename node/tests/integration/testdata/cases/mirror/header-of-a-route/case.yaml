about: The header's target has otherwise, so an unchanged line passes again if its header may have been overwritten.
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
  - about: A run overwrites a header and fails, without and with the remembered line
    input: "sku,line,qty,note\n1,c,9,fail\n2,a,6,x\n"
    replies: [{request: POST /1c/fail, status: 500}]
    requests: [POST /1c/fail, POST /1c/fail]
    error: "500"
    rows:
      mirrored: [[1, 9], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - input: "sku,line,qty,note\n1,a,5,x\n2,a,6,x\n"
    counts: {written: 1, skipped: 1, removed: 1}
    requests: [POST /1a/x]
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[2]]
  - input: "sku,line,qty,note\n1,a,5,x\n2,a,6,x\n"
    counts: {skipped: 2}
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[2]]
  - input: "sku,line,qty,note\n1,a,5,x\n1,c,9,fail\n2,a,6,x\n"
    replies: [{request: POST /1c/fail, status: 500}]
    requests: [POST /1a/x, POST /1c/fail, POST /1c/fail]
    error: "500"
    rows:
      mirrored: [[1, 9], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - input: "sku,line,qty,note\n1,a,5,x\n2,a,6,x\n"
    counts: {written: 1, skipped: 1, removed: 1}
    requests: [POST /1a/x]
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[2]]
  - input: "sku,line,qty,note\n1,a,5,x\n2,a,6,x\n"
    counts: {skipped: 2}
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[2]]
  - about: A new line precedes the unchanged one, which then leaves
    input: "sku,line,qty,note\n1,b,7,x\n1,a,5,x\n2,a,6,x\n"
    counts: {written: 2, skipped: 1, repeated: 1}
    requests: [POST /1b/x, POST /1a/x]
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - input: "sku,line,qty,note\n1,b,7,x\n2,a,6,x\n"
    counts: {written: 1, skipped: 1, removed: 1}
    requests: [POST /1b/x]
    rows:
      mirrored: [[1, 7], [2, 6]]
      SELECT count(*) FROM order_lines: [[2]]
  - about: In another batch than an unchanged line of the other route, a line adds a header, and then leaves
    input: "sku,line,qty,note\n1,b,7,x\n2,a,6,x\n3,a,1,special\n"
    counts: {written: 1, skipped: 2}
    requests: [POST other:/, POST /3a/special]
    rows:
      mirrored: [[1, 7], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - input: ["sku,line,qty,note\n1,b,7,x\n2,a,6,x\n3,a,1,special\n", {text: "9,a,gone,x\n", repeat: 1000}, "3,b,2,x\n"]
    counts: {written: 1, skipped: 1003}
    requests: [POST /3b/x]
    rows:
      mirrored: [[1, 7], [2, 6], [3, 2]]
      SELECT count(*) FROM order_lines: [[4]]
  - input: "sku,line,qty,note\n1,b,7,x\n2,a,6,x\n3,a,1,special\n"
    counts: {written: 1, skipped: 2, removed: 2}
    requests: [POST other:/, POST /3a/special]
    rows:
      mirrored: [[1, 7], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - input: "sku,line,qty,note\n1,b,7,x\n2,a,6,x\n3,a,1,special\n"
    counts: {skipped: 3}
    rows:
      mirrored: [[1, 7], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
