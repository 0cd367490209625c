about: A file whose only record may be cut fails. Its resend passes, even after another file with a line break.
runs:
  - input: "id,n\na,1\n"
    counts: {written: 1}
    requests: ['POST /n {"n":"1"}']
  - input: "id,n\na,2"
    error: may be truncated
  - input: "id,n\na,3\n"
    counts: {written: 1}
    requests: ['POST /n {"n":"3"}']
  - action: resend
    requests: ['POST /n {"n":"2"}']
