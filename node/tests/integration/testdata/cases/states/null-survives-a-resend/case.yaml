about: A rejected record retains its null and its absent field.
runs:
  - input: |
      {"id": "1", "b": "x"}
      {"id": "2", "a": null}
    replies: [{status: 200}, {status: 422}]
    counts: {written: 1, rejected: 1}
    rejections: [{line: 2, reason: "422"}]
    requests:
      - PATCH /items {"id":"1","b":"X"}
      - PATCH /items {"id":"2","a":null}
  - action: resend
    line: 2
    requests:
      - PATCH /items {"id":"2","a":null}
