about: Most records are filtered, so the others wait for those of later batches. A failure loses and repeats none of them.
connections:
  api: {retries: 0}
runs:
  - input:
      - "["
      - '{"sku":"A","qty":"1"},'
      - &batch {text: '{"sku":"other","qty":"1"},', repeat: 1000}
      - '{"sku":"B","qty":"1"},'
      - *batch
      - '{"sku":"C","qty":"x"},'
      - *batch
      - '{"sku":"A","qty":"2"},'
      - *batch
      - '{"sku":"A","qty":"2"},'
      - *batch
      - '{"sku":"other","qty":"1"}]'
    counts: {written: 3, skipped: 5002, rejected: 1}
    rejections: [{line: 1, reason: qty}]
    requests:
      - POST /A {"qty":1}
      - POST /B {"qty":1}
      - POST /A {"qty":2}
  - input:
      - "["
      - '{"sku":"A","qty":"2"},'
      - *batch
      - '{"sku":"B","qty":"2"},'
      - *batch
      - '{"sku":"A","qty":"2"},'
      - *batch
      - '{"sku":"other","qty":"1"}'
    about: The file is truncated
    state: failed
    requests:
      - POST /B {"qty":2}
  - input:
      - "["
      - '{"sku":"A","qty":"3"},'
      - *batch
      - '{"sku":"B","qty":"3"},'
      - *batch
      - '{"sku":"C","qty":"3"},'
      - *batch
      - '{"sku":"other","qty":"1"}]'
    replies: [{request: POST /B, status: 500}]
    error: "500"
    requests:
      - POST /A {"qty":3}
      - POST /B {"qty":3}
      - POST /B {"qty":3}
  - input:
      - "["
      - '{"sku":"A","qty":"3"},'
      - *batch
      - '{"sku":"B","qty":"2"},'
      - *batch
      - '{"sku":"C","qty":"3"},'
      - *batch
      - '{"sku":"other","qty":"1"}]'
    counts: {written: 2, skipped: 3002}
    requests:
      - POST /B {"qty":2}
      - POST /C {"qty":3}
