about: Each element of a list has its own response, which a resend retains.
connections:
  api: {retries: 0}
runs:
  - input: "company,person,age\nAcme,Ann,1\nAcme,Bob,0\nAcme,Cy,3\nDyn,Dan,0\n"
    replies:
      - {request: POST /accounts, body: '{"id": 1, "number": "N1", "error": null, "errors": []}'}
      - {request: POST /accounts, body: '{"id": 2, "number": "N2", "error": null, "errors": []}'}
      - {request: POST /accounts/2/contacts, status: 422}
    counts: {skipped: 1, rejected: 3}
    rejections: [{line: 2, reason: "422"}]
    requests:
      - POST /accounts {"name":"of Ann"}
      - POST /accounts {"name":"of Cy"}
      - POST /accounts/1/contacts {"name":"Ann","age":1}
      - POST /accounts/2/contacts {"name":"Cy","age":3}
  - action: resend
    line: 2
    requests:
      - POST /accounts/2/contacts {"name":"Cy","age":3}
