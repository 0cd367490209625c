about: A POST is not repeated if the request that follows its 303 fails without a status.
connections: {api: {follow_redirects: true, breaker: {failures: 0}}}
runs:
  - input: "id\n1\n2\n"
    replies:
      - {request: POST /orders, status: 303, headers: {Location: /orders/1}}
      - {request: POST /orders, status: 201}
      - {request: GET /orders/1, hang_up: true}
    requests: ['POST /orders {"id":"1"}', 'POST /orders {"id":"2"}']
    counts: {written: 1, rejected: 1}
    rejections: [{line: 2, reason: [interrupted, check the remote system]}]
