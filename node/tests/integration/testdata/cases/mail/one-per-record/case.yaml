about: A field cannot add a recipient or a header. A permanent rejection rejects its record, and a temporary one fails the run.
runs:
  - input:
      - "["
      - &notice '{"email":"ada@example.com","item":"1\r\nBcc: eve@example.com"},'
      - *notice
      - '{"email":"a@example.com, b@example.com","item":"2"},{"email":"unknown@example.com","item":"3"}]'
    counts: {written: 2, rejected: 2}
    rejections:
      - {line: 3, reason: not one mail address}
      - {line: 4, reason: "550"}
    mails:
      - {to: ada@example.com, headers: {Bcc: ""}, id: first}
      - {to: ada@example.com, headers: {Bcc: ""}, id: second}
  - input: ["[", *notice, '{"email":"busy@example.com","item":"4"}]']
    error: busy@example.com
    mails:
      - {to: ada@example.com, headers: {Bcc: ""}, id: third}
