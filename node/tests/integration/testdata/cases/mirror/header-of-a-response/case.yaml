about: The header needs a response, so an unchanged line passes again if its header may have been overwritten.
databases: sqlite
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - CREATE TABLE order_lines (sku text, line text, UNIQUE (sku, line))
runs:
  - input: "sku,line,qty,note\n1,a,5,x\n2,a,6,x\n"
    replies:
      - &qty5 {request: "POST other:/5", body: '{"qty":5}'}
      - &qty6 {request: "POST other:/6", body: '{"qty":6}'}
    counts: {written: 2}
    requests: [POST other:/5, POST other:/6, POST /1a/x, POST /2a/x]
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[2]]
  - about: A run overwrites a header and fails, without and with the remembered line
    input: "sku,line,qty,note\n1,c,9,fail\n2,a,6,x\n"
    replies:
      - &qty9 {request: "POST other:/9", body: '{"qty":9}'}
      - {request: POST /1c/fail, status: 500}
    requests: [POST other:/9, POST /1c/fail, POST /1c/fail]
    error: "500"
    rows:
      mirrored: [[1, 9], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - input: "sku,line,qty,note\n1,a,5,x\n2,a,6,x\n"
    replies:
      - *qty5
    counts: {written: 1, skipped: 1, removed: 1}
    requests: [POST other:/5, POST /1a/x]
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[2]]
  - input: "sku,line,qty,note\n1,a,5,x\n2,a,6,x\n"
    counts: {skipped: 2}
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[2]]
  - input: "sku,line,qty,note\n1,a,5,x\n1,c,9,fail\n2,a,6,x\n"
    replies:
      - *qty5
      - *qty9
      - {request: POST /1c/fail, status: 500}
    requests: [POST other:/5, POST other:/9, POST /1a/x, POST /1c/fail, POST /1c/fail]
    error: "500"
    rows:
      mirrored: [[1, 9], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - input: "sku,line,qty,note\n1,a,5,x\n2,a,6,x\n"
    replies:
      - *qty5
    counts: {written: 1, skipped: 1, removed: 1}
    requests: [POST other:/5, POST /1a/x]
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
    replies:
      - &qty7 {request: "POST other:/7", body: '{"qty":7}'}
      - *qty5
    counts: {written: 2, skipped: 1}
    requests: [POST other:/7, POST other:/5, POST /1b/x, POST /1a/x]
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - input: "sku,line,qty,note\n1,b,7,x\n2,a,6,x\n"
    replies:
      - *qty7
    counts: {written: 1, skipped: 1, removed: 1}
    requests: [POST other:/7, POST /1b/x]
    rows:
      mirrored: [[1, 7], [2, 6]]
      SELECT count(*) FROM order_lines: [[2]]
