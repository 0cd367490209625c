about: A first file, a sender without final line breaks, and a closed quote pass. Only a resend makes a missing line break usual.
runs:
  - input: "id,n\na,1"
    counts: {written: 1}
    requests: ['POST /n {"n":"1"}']
  - input: "id,n\na,2"
    counts: {written: 1}
    requests: ['POST /n {"n":"2"}']
  - input: "id,n\na,3\n"
    counts: {written: 1}
    requests: ['POST /n {"n":"3"}']
  - input: "id,n\na,4\nb,5"
    counts: {written: 1, rejected: 1}
    rejections: [{line: 3, reason: may be truncated}]
    requests: ['POST /n {"n":"4"}']
  - input: "id,n\na,41\nb,51"
    counts: {written: 1, rejected: 1}
    rejections: [{line: 3, reason: may be truncated}]
    requests: ['POST /n {"n":"41"}']
  - action: resend
    line: 3
    requests: ['POST /n {"n":"51"}']
  - input: "id,n\na,6"
    counts: {written: 1}
    requests: ['POST /n {"n":"6"}']
  - input: "id,n\na,7\n"
    counts: {written: 1}
    requests: ['POST /n {"n":"7"}']
  - input: "id,n\na,\"8\""
    counts: {written: 1}
    requests: ['POST /n {"n":"8"}']
