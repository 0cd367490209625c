about: A group passes if its total has changed, also across a failure.
connections:
  api: {retries: 0}
runs:
  - input: "sku;qty\nA;1\nA;2\nB;4\nC;1\n"
    counts: {written: 4}
    requests:
      - POST /A {"qty":3}
      - POST /B {"qty":4}
      - POST /C {"qty":1}
  - input: "sku;qty\nA;1\nA;3\nB;5\nC;0\nC;1\n"
    replies: [{request: POST /B, status: 500}]
    error: "500"
    requests:
      - POST /A {"qty":4}
      - POST /B {"qty":5}
      - POST /B {"qty":5}
  - action: resend
    requests:
      - POST /B {"qty":5}
  - input: "sku;qty\nA;1\nA;3\nB;5\nC;0\nC;1\n"
    counts: {skipped: 5}
