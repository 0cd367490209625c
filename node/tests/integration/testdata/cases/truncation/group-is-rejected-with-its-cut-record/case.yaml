about: A total never includes a value that may be cut, also if a step computes the key.
runs:
  - input: "id,n\na,1\na,2\n"
    counts: {written: 2}
    requests: ['POST /n {"n":"3"}']
  - input: "id,n\na,1\nb,100\nb,12"
    counts: {written: 1, rejected: 2}
    rejections: [{line: 4, reason: may be truncated}]
    requests: ['POST /n {"n":"1"}']
  - action: resend
    line: 4
    requests: ['POST /n {"n":"112"}']
