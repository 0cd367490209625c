about: A record waits while the others continue. Only an approval delivers it, and only as it was asked about.
connections:
  api: {retries: 0}
runs:
  - input: "id,total\nA,1\nB,6000\nC,7000\nD,8000\nE,9000\n"
    counts: {written: 1, rejected: 4}
    requests: ['POST /orders {"id":"A"}']
    questions:
      - {line: 3, reason: Order B is worth 6000}
      - {line: 4, reason: Order C}
      - {line: 5, reason: Order D}
      - {line: 6, reason: Order E}
    todo: [record_approval]
  - {about: A resend neither approves nor extends the wait., action: resend, line: 3, state: refused, error: approval is required}
  - {action: approve record, line: 3, requests: ['POST /orders {"id":"B"}'], todo: [record_approval]}
  - action: decline record
    line: 4
    rejections: [{line: 4, reason: [declined by, Order C is worth 7000]}]
    todo: [record_approval]
  - about: The resend of a declined record asks again.
    action: resend
    line: 4
    state: refused
    questions: [{line: 4, reason: Order C}]
    todo: [record_approval]
  - about: A correction replaces the record, and has no field that approves it.
    action: resend
    line: 4
    input: '{"id": "C2", "total": "6500", "$approved": true}'
    state: refused
    questions: [{line: 4, reason: Order C2 is worth 6500}]
  - {action: approve record, line: 4, requests: ['POST /orders {"id":"C2"}']}
  - about: An approval outlasts a failed delivery.
    action: approve record
    line: 5
    replies: [{status: 500}]
    error: "500"
    requests: ['POST /orders {"id":"D"}']
    rejections: [{line: 5, reason: [approved by, has not finished]}]
  - {action: resend, line: 5, requests: ['POST /orders {"id":"D"}']}
  - action: approve record
    line: 6
    replies: [{status: 422, body: no such customer}]
    error: no such customer
    requests: ['POST /orders {"id":"E"}']
    rejections: [{line: 6, reason: no such customer}]
  - about: It does not cover a correction, even if the question is the same.
    action: resend
    line: 6
    input: '{"id": "E", "total": "9000", "account": "other"}'
    state: refused
    questions: [{line: 6, reason: Order E is worth 9000}]
  - about: A correction that meets the condition needs none.
    action: resend
    line: 6
    input: '{"id": "E", "total": "90"}'
    requests: ['POST /orders {"id":"E"}']
    todo: []
  - about: Nor does it cover an equal record of another file. A question is no invalid record, so that file does not fail.
    input: "id,total\nB,6000\nF,many\n"
    counts: {rejected: 2}
    questions: [{line: 2, reason: Order B is worth 6000}]
    rejections: [{line: 3, reason: many}]
