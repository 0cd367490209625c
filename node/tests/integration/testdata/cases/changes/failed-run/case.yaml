about: A failed run remembers what it has delivered, and its late resend does not overwrite newer values.
connections:
  api: {retries: 0}
runs:
  - input: "sku;qty\nA;1\nB;1\nC;1\n"
    counts: {written: 3}
    requests:
      - POST /A {"qty":1}
      - POST /B {"qty":1}
      - POST /C {"qty":1}
  - input: "sku;qty\nA;2\nB;2\nC;2\n"
    replies: [{request: POST /C, status: 500}]
    error: "500"
    requests:
      - POST /A {"qty":2}
      - POST /B {"qty":2}
      - POST /C {"qty":2}
      - POST /C {"qty":2}
  - input: "sku;qty\nA;2\nB;1\nC;2\n"
    counts: {written: 2, skipped: 1}
    requests:
      - POST /B {"qty":1}
      - POST /C {"qty":2}
  - action: resend
  - input: "sku;qty\nA;2\nB;2\nC;2\n"
    counts: {written: 1, skipped: 2}
    requests:
      - POST /B {"qty":2}
