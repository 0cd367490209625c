about: A successful response that is too large to judge rejects the record, instead of repeating the request.
connections: {api: {max_answer: 1KiB}}
runs:
  - input: "sku;price\nA;1\n"
    replies: [{status: 201, body: {text: x, repeat: 2000}}]
    requests: ['POST /prices {"sku":"A","price":"1"}']
    counts: {rejected: 1}
    rejections: [{line: 2, reason: [max_answer, check the remote system]}]
