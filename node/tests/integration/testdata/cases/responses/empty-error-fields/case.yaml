about: Fields for errors that report none are successes. A resource that the request has created in a failed state is not.
runs:
  - input: "sku;price\nA;1\nB;1\nC;1\nD;1\n"
    replies:
      - body: '{"id": 1, "errors": []}'
      - body: '{"data": {"id": 2, "error": null}}'
      - body: '{"ErrorCode": 0, "ErrorMessage": "Saved"}'
      - body: '{"id": 4, "status": "failed"}'
    requests:
      - 'POST /prices {"sku":"A","price":"1"}'
      - 'POST /prices {"sku":"B","price":"1"}'
      - 'POST /prices {"sku":"C","price":"1"}'
      - 'POST /prices {"sku":"D","price":"1"}'
    counts: {written: 3, rejected: 1}
    rejections: [{line: 5, reason: '"status":"failed"'}]
