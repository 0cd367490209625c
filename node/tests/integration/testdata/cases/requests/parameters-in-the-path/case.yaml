about: Parameters are escaped, equal records have their own keys, and a rejected record can be corrected.
runs:
  - input: '{"id":"A-17","qty":"2"}'
    response: "202"
    counts: {written: 1}
    requests: ['POST /orders/A-17 {"qty":2}']
  - input: '[{"id":"a/b?c","qty":1},{"id":"a/b?c","qty":1},{"id":"L2","qty":0},{"id":"..","qty":1}]'
    replies: [{request: POST /orders/L2, status: 422}]
    counts: {written: 2, rejected: 2}
    rejections:
      - {line: 3, reason: "422"}
      - {line: 4, reason: URL}
    requests:
      - {request: 'POST /orders/a%2Fb%3Fc {"qty":1}', id: first}
      - {request: 'POST /orders/a%2Fb%3Fc {"qty":1}', id: second}
      - {request: 'POST /orders/L2 {"qty":0}', id: invalid}
  - action: resend
    line: 3
    input: '{"id":"L2","qty":5}'
    requests:
      - {request: 'POST /orders/L2 {"qty":5}', id: corrected}
