about: With only changes, the next file continues a rejected record, and does not create its account again.
connections:
  api: {retries: 0}
runs:
  - input: "company,person,age\nAcme,Ann,1\nBolt,Bob,2\n"
    replies:
      - {request: POST /accounts, body: '{"id": 1, "number": "N1", "error": null, "errors": []}'}
      - {request: POST /accounts, body: '{"id": 2, "number": "N2", "error": null, "errors": []}'}
      - {request: POST /accounts/2/contacts, status: 422}
    counts: {written: 1, rejected: 1}
    rejections: [{line: 3, reason: "422"}]
    requests:
      - POST /accounts {"name":"Acme"}
      - POST /accounts {"name":"Bolt"}
      - POST /accounts/1/contacts {"name":"Ann","age":1}
      - POST /accounts/2/contacts {"name":"Bob","age":2}
  - input: "company,person,age\nAcme,Ann,1\nBolt,Bob,2\n"
    counts: {written: 1, skipped: 1}
    requests:
      - POST /accounts/2/contacts {"name":"Bob","age":2}
