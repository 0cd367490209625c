about: A job that reads a waiting row again retains its entry, its deadline, its decision and its correction.
databases: [sqlite, postgres]
setup: |
  CREATE TABLE orders (id varchar(20) PRIMARY KEY, total integer, sent integer);
  INSERT INTO orders VALUES ('A', 6000, 0), ('B', 7000, 0), ('C', 8000, 0), ('D', 1, 0)
connections:
  api: {retries: 0}
runs:
  - counts: {written: 1, rejected: 3}
    requests: ['POST /orders {"id":"D"}']
    questions: [{line: 1, reason: Order A}, {line: 2, reason: Order B}, {line: 3, reason: Order C}]
    rows: {"SELECT id FROM orders WHERE sent = 1": [[D]]}
  - counts: {rejected: 3}
  - action: approve record
    line: 1
    replies: [{status: 500}]
    error: "500"
    requests: ['POST /orders {"id":"A"}']
    rejections: [{line: 1, reason: approved by}]
  - action: decline record
    line: 2
    rejections: [{line: 2, reason: declined by}]
  - action: resend
    line: 3
    input: '{"id": "C", "total": 5500}'
    state: refused
    questions: [{line: 3, reason: Order C is worth 5500}]
  - counts: {rejected: 3}
  - action: resend
    line: 1
    requests: ['POST /orders {"id":"A"}']
    rows: {"SELECT id FROM orders WHERE sent = 1": [[A], [D]]}
  - action: approve record
    line: 3
    requests: ['POST /orders {"id":"C"}']
    rows: {"SELECT id FROM orders WHERE sent = 1": [[A], [C], [D]]}
  - counts: {rejected: 1}
    todo: []
