about: Without any setting, an error with the status 200 rejects the record, so its row is not marked as sent.
setup: |
  CREATE TABLE orders (id integer PRIMARY KEY, sent integer NOT NULL);
  INSERT INTO orders VALUES (1, 0), (2, 0)
runs:
  - replies:
      - body: '{"ok": true}'
      - body: '{"ok": false}'
    requests: ['POST /orders {"id":1}', 'POST /orders {"id":2}']
    counts: {written: 1, rejected: 1}
    rejections:
      - {line: 2, reason: 'the response reports a failure: {"ok":false}'}
    rows:
      orders: [[1, 1], [2, 0]]
