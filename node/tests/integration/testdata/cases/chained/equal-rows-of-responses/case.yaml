about: Two equal rows stay two rows in a retry and a resend.
connections:
  api: {retries: 0}
runs:
  - input: "company,person,age\nAcme,Ann,1\nBolt,Bob,2\n"
    replies:
      - {request: POST /accounts, body: '{"id": 1, "number": "N1", "error": null, "errors": []}'}
      - {request: POST /accounts, body: '{"id": 2, "number": "N2", "error": null, "errors": []}'}
      - {request: POST /accounts/2/contacts, status: 500}
    error: "500"
    requests:
      - POST /accounts {"name":"Acme"}
      - POST /accounts {"name":"Bolt"}
      - POST /accounts/1/contacts {"name":"Ann","age":1}
      - POST /accounts/2/contacts {"name":"Bob","age":2}
      - POST /accounts/2/contacts {"name":"Bob","age":2}
    rows:
      created: [[200], [200]]
  - action: resend
    replies:
      - {request: POST /accounts/2/contacts, status: 422}
    counts: {written: 1, rejected: 1}
    rejections: [{line: 3, reason: "422"}]
    requests:
      - POST /accounts/2/contacts {"name":"Bob","age":2}
  - action: resend
    line: 3
    input: '{"company":"Bolt","person":"Bo","age":"2"}'
    requests:
      - POST /accounts/2/contacts {"name":"Bo","age":2}
