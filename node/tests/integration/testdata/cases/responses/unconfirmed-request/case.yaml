about: A request that may have had its effect leaves its row unmarked, and only a resend repeats it.
databases: [sqlite]
setup: |
  CREATE TABLE orders (id integer PRIMARY KEY, sent integer NOT NULL);
  INSERT INTO orders VALUES (1, 0), (2, 0), (3, 0), (4, 0)
runs:
  - replies:
      - {headers: {Content-Type: text/html}, body: '<!DOCTYPE html><title>Sign in</title>'}
      - body: '{"success": true, "message": "cut'
      - {status: 201, body: '{"id": 3, "messages": {"error": "Please try again later"}}'}
      - {headers: {Content-Type: application/json}, body: 'false'}
    requests: ['POST /orders {"id":1}', 'POST /orders {"id":2}', 'POST /orders {"id":3}', 'POST /orders {"id":4}']
    counts: {rejected: 4}
    rejections:
      - {line: 1, reason: a web page}
      - {line: 2, reason: invalid JSON}
      - {line: 3, reason: something was created}
      - {line: 4, reason: 'reports a failure: false'}
  - about: The next run repeats only the request that has certainly failed.
    replies: [{headers: {Content-Type: text/html}, body: OK}]
    requests: ['POST /orders {"id":4}']
    counts: {written: 1, rejected: 3}
    rows:
      orders: [[1, 0], [2, 0], [3, 0], [4, 1]]
  - action: resend
    line: 1
    requests: ['POST /orders {"id":1}']
    rows:
      orders: [[1, 1], [2, 0], [3, 0], [4, 1]]
