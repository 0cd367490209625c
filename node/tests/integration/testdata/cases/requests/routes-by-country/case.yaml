about: Each record reaches the target whose condition it meets, and a retry repeats no completed target.
runs:
  - input: '[{"id":1,"country":"DE"},{"id":2,"country":"FR"},{"id":3,"country":"IT"},{"id":4,"country":null}]'
    counts: {written: 4}
    requests:
      - 'POST /orders {"id":1,"country":"DE"}'
      - 'POST other:/orders {"id":2,"country":"FR"}'
    files:
      other/3.json: |
        {"id":3,"country":"IT"}
      other/4.json: |
        {"id":4,"country":null}
  - about: 403 is not about the record. The first attempt makes progress, so it does not count
    input: '[{"id":5,"country":"DE"},{"id":6,"country":"FR"}]'
    replies: [{request: "POST other:/orders", status: 403, headers: {Location: /ping}}]
    error: "403"
    requests:
      - 'POST /orders {"id":5,"country":"DE"}'
      - &forbidden {request: 'POST other:/orders {"id":6,"country":"FR"}', id: forbidden}
      - *forbidden
      - *forbidden
  - action: resend
    counts: {written: 2}
    requests: [*forbidden]
  - about: 302 is not about the record. The first attempt makes progress, so it does not count
    input: '[{"id":5,"country":"DE"},{"id":6,"country":"FR"}]'
    replies: [{request: "POST other:/orders", status: 302, headers: {Location: /ping}}]
    error: "302"
    requests:
      - 'POST /orders {"id":5,"country":"DE"}'
      - &redirected {request: 'POST other:/orders {"id":6,"country":"FR"}', id: redirected}
      - *redirected
      - *redirected
  - action: resend
    counts: {written: 2}
    requests: [*redirected]
