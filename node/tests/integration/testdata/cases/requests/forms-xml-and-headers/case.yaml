about: A value is encoded for each kind of body, and a line break in a header rejects its record.
runs:
  - input: '[{"text":"a&b=<c>"},{"text":"a\r\nX-Admin: 1"}]'
    counts: {written: 1, rejected: 1}
    rejections: [{line: 2, reason: line break}]
    requests:
      - POST /form text=a%26b%3D%3Cc%3E
      - PUT /xml <?xml version="1.0" encoding="UTF-8"?><note>a&amp;b=&lt;c&gt;</note>
      - {request: "DELETE /none?q=a%26b%3D%3Cc%3E", headers: {X-Note: a&b=<c>}}
