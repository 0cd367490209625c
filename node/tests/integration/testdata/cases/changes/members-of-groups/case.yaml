about: Records are remembered only once their group is delivered.
connections:
  api: {retries: 0}
runs:
  - input: "sku;qty\nA;1\nA;2\nB;4\nA;8\n"
    counts: {written: 4}
    requests:
      - POST /A {"qty":11}
      - POST /B {"qty":4}
  - input: "sku;qty\nA;1\nA;3\nB;5\nA;9\n"
    replies: [{request: POST /B, status: 500}]
    error: "500"
    requests:
      - POST /A {"qty":12}
      - POST /B {"qty":5}
      - POST /B {"qty":5}
  - action: resend
    requests:
      - POST /B {"qty":5}
  - input: "sku;qty\nA;1\nA;3\nB;5\nA;9\n"
    counts: {skipped: 4}
  - input: "sku;qty\nA;2\nA;4\nB;6\nA;9\n"
    replies: [{request: POST /A, status: 422}]
    counts: {written: 1, skipped: 1, rejected: 2}
    rejections: [{line: 2, reason: "422"}]
    requests:
      - POST /A {"qty":6}
      - POST /B {"qty":6}
  - input: "sku;qty\nA;2\nA;4\nB;6\nA;9\n"
    counts: {written: 2, skipped: 2}
    requests:
      - POST /A {"qty":6}
