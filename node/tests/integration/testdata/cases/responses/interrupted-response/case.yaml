about: A POST is not repeated if the connection is lost during the body of a successful response.
connections: {api: {breaker: {failures: 0}}}
runs:
  - about: The status 201 is sufficient. After 200, the body could have reported a failure.
    input: "id\n1\n2\n3\n"
    replies:
      - {status: 201, raw: &cut "Content-Length: 99\r\n\r\n{\"id\":"}
      - {raw: *cut}
      - {status: 201}
    requests: ['POST /orders {"id":"1"}', 'POST /orders {"id":"2"}', 'POST /orders {"id":"3"}']
    counts: {written: 2, rejected: 1}
    rejections: [{line: 3, reason: [interrupted, check the remote system]}]
  - about: An error status fails the attempt.
    input: "id\n4\n"
    replies: [{status: 500, raw: *cut}]
    requests: ['POST /orders {"id":"4"}']
    error: interrupted
  - about: A condition needs the body.
    integration: condition.yaml
    input: "id\n5\n"
    replies: [{status: 201, raw: *cut}]
    requests: ['POST /orders {"id":"5"}']
    counts: {rejected: 1}
    rejections: [{line: 2, reason: [interrupted, check the remote system]}]
