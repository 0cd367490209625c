about: An idempotency key identifies a request's content, not its position in the message.
runs:
  - input: '[{"id":"L1","qty":1},{"id":"L2","qty":0},{"id":"L3","qty":3}]'
    replies: [{request: POST /orders/L2, status: 422}]
    error: "422"
    requests:
      - {request: 'POST /orders/L1 {"qty":1}', id: first}
      - {request: 'POST /orders/L2 {"qty":0}', id: invalid}
  - action: resend
    input: '[{"id":"L3","qty":3},{"id":"L2","qty":2},{"id":"L1","qty":1}]'
    requests:
      - {request: 'POST /orders/L3 {"qty":3}', id: third}
      - {request: 'POST /orders/L2 {"qty":2}', id: corrected}
