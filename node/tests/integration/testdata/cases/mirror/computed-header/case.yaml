about: The header is that of each order's last line, and only a changed line is sent. A step computes it.
databases: sqlite
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - CREATE TABLE order_lines (sku text, line text, UNIQUE (sku, line))
runs:
  - input: "sku,line,qty,note\n1,a,5,x\n1,b,5,x\n2,a,6,x\n"
    counts: {written: 3}
    requests: [POST /1a/x, POST /1b/x, POST /2a/x]
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - input: "sku,line,qty,note\n1,a,5,x\n1,b,5,x\n2,a,6,x\n"
    counts: {skipped: 3}
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - about: A changed and a new line have the header of the unchanged ones
    input: "sku,line,qty,note\n1,a,5,x\n1,b,5,y\n2,a,6,x\n2,b,6,x\n"
    counts: {written: 2, skipped: 2}
    requests: [POST /1b/y, POST /2b/x]
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[4]]
  - input: "sku,line,qty,note\n1,a,5,x\n1,b,5,y\n2,a,6,x\n2,b,6,x\n"
    counts: {skipped: 4}
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[4]]
  - about: A line overwrites the header of an unchanged one, and then leaves
    input: "sku,line,qty,note\n1,a,5,x\n1,b,7,y\n2,a,6,x\n2,b,6,x\n"
    counts: {written: 1, skipped: 3}
    requests: [POST /1b/y]
    rows:
      mirrored: [[1, 7], [2, 6]]
      SELECT count(*) FROM order_lines: [[4]]
  - input: "sku,line,qty,note\n1,a,5,x\n2,a,6,x\n2,b,6,x\n"
    counts: {skipped: 3, removed: 1}
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - about: Only an earlier line changes, and then only the order of the lines
    input: "sku,line,qty,note\n1,a,5,x\n2,a,8,x\n2,b,6,x\n"
    counts: {written: 1, skipped: 2}
    requests: [POST /2a/x]
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - input: "sku,line,qty,note\n1,a,5,x\n2,b,6,x\n2,a,8,x\n"
    counts: {skipped: 3}
    rows:
      mirrored: [[1, 5], [2, 8]]
      SELECT count(*) FROM order_lines: [[3]]
  - input: "sku,line,qty,note\n1,a,5,x\n2,b,6,x\n"
    counts: {skipped: 2, removed: 1}
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[2]]
  - about: A run overwrites a header and fails, with and without the remembered line
    input: "sku,line,qty,note\n1,a,5,x\n1,c,9,fail\n2,b,6,x\n"
    replies: [{request: POST /1c/fail, status: 500}]
    requests: [POST /1c/fail, POST /1c/fail]
    error: "500"
    rows:
      mirrored: [[1, 9], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - input: "sku,line,qty,note\n1,a,5,x\n2,b,6,x\n"
    counts: {skipped: 2, removed: 1}
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[2]]
  - input: "sku,line,qty,note\n1,c,9,fail\n2,b,6,x\n"
    replies: [{request: POST /1c/fail, status: 500}]
    requests: [POST /1c/fail, POST /1c/fail]
    error: "500"
    rows:
      mirrored: [[1, 9], [2, 6]]
      SELECT count(*) FROM order_lines: [[3]]
  - input: "sku,line,qty,note\n1,a,5,x\n2,b,6,x\n"
    counts: {skipped: 2, removed: 1}
    rows:
      mirrored: [[1, 5], [2, 6]]
      SELECT count(*) FROM order_lines: [[2]]
