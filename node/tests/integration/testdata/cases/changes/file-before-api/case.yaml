about: A file has each change once, although the API after it fails.
connections:
  api: {retries: 0}
runs:
  - input: "sku;qty\nC;1\n"
    counts: {written: 1}
    files: {input-1.csv: "sku\nC\n"}
    requests:
      - POST /C {"qty":1}
  - input: "sku;qty\nA;1\nB;1\nC;1\n"
    replies: [{request: POST /B, status: 500}]
    error: "500"
    files: {input-2.csv: "sku\nA\nB\n"}
    requests:
      - POST /A {"qty":1}
      - POST /B {"qty":1}
      - POST /B {"qty":1}
  - action: resend
    requests:
      - POST /B {"qty":1}
  - input: "sku;qty\nA;1\nB;1\nC;1\n"
    counts: {skipped: 3}
