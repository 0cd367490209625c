about: A reply follows the other targets and can use their responses, also when the sender retries.
connections:
  other: {retries: 0}
runs:
  - input: '{"id": "A"}'
    replies:
      - {request: POST /orders, body: '{"number": "N1", "state": "new"}'}
      - {request: POST other:/copies, status: 500, body: internal name}
    error: "500"
    response: ['502 ', a remote system failed]
    requests: ['POST /orders {"id":"A"}', 'POST other:/copies {"id":"A"}']
  - input: '{"id": "A"}'
    response: '201 {"number":"N1"}'
    counts: {written: 1}
    requests: ['POST other:/copies {"id":"A"}']
  - input: '{"id": "B"}'
    replies: [{request: POST /orders, body: '{"state": "known"}'}]
    response: '409 '
    counts: {written: 1}
    requests: ['POST /orders {"id":"B"}', 'POST other:/copies {"id":"B"}']
  - input: '{"id": "test"}'
    response: '204 '
    counts: {skipped: 1}
  - about: A resend delivers the record, and succeeds although its reply would be 409.
    input: '{"id": "F"}'
    replies:
      - {request: POST /orders, body: '{"state": "known"}'}
      - {request: POST other:/copies, status: 500}
    error: "500"
    requests: ['POST /orders {"id":"F"}', 'POST other:/copies {"id":"F"}']
  - action: resend
    requests: ['POST other:/copies {"id":"F"}']
