about: An invalid recipient rejects its record before any request, although the mail also uses a response.
connections:
  api: {retries: 0}
runs:
  - input: "company,person,age\nAcme,nobody,1\nBolt,bob@example.com,2\n"
    replies:
      - {request: POST /accounts, body: '{"id": 1, "number": "N1", "error": null, "errors": []}'}
    counts: {written: 1, rejected: 1}
    rejections: [{line: 2, reason: mail address}]
    requests:
      - POST /accounts {"name":"Bolt"}
      - POST /accounts/1/contacts {"name":"bob@example.com","age":2}
    mails: [{to: [bob@example.com, N1@example.com], subject: Account 1}]
