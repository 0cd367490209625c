about: A state that refuses the request rejects the record, unless the response only repeats a value that was sent.
runs:
  - input: "id;topic\n1;a\n2;b\n3;c\n4;rejected\n"
    replies:
      - body: '[{"_id": "1", "status": "queued", "reject_reason": null}]'
      - body: '[{"_id": "2", "status": "rejected", "reject_reason": "hard-bounce"}]'
      - body: '{"results": [], "status": "REQUEST_DENIED"}'
      - body: '{"id": 4, "status": "rejected"}'
    requests:
      - 'POST /notices {"topic":"a"}'
      - 'POST /notices {"topic":"b"}'
      - 'POST /notices {"topic":"c"}'
      - 'POST /notices {"topic":"rejected"}'
    counts: {written: 2, rejected: 2}
    rejections:
      - {line: 3, reason: hard-bounce}
      - {line: 4, reason: REQUEST_DENIED}
