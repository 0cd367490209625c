about: No target receives a record whose reply cannot be sent.
runs:
  - about: A value cannot split a header.
    input: '{"id": "C\r\nSet-Cookie: a=b"}'
    error: the header X-Order of the reply has a line break
    response: '422 '
  - input: ['{"id": "', {text: x, repeat: 8193}, '"}']
    error: limit of 8 KiB
    response: '422 '
  - input: '[{"id": "D"}, {"id": "E"}]'
    error: gets only one reply
    response: '422 '
  - input: '{"id": "F"}'
    response: '202 '
    counts: {written: 1}
    requests: ['POST /orders {"id":"F"}']
