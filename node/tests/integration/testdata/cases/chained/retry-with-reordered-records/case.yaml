about: In the corrected file, equal requests change places. Each record retains its response.
connections:
  api: {retries: 0}
runs:
  - input: "company,person,age\nAcme,Ann,1\nAcme,Bob,2\nCore,Cy,3\n"
    replies:
      - {request: POST /accounts, body: '{"id": 1, "number": "N1", "error": null, "errors": []}'}
      - {request: POST /accounts, body: '{"id": 2, "number": "N2", "error": null, "errors": []}'}
      - {request: POST /accounts, body: '{"id": 3, "number": "N3", "error": null, "errors": []}'}
      - {request: POST /accounts/2/contacts, status: 500}
    error: "500"
    requests:
      - POST /accounts {"name":"Acme"}
      - POST /accounts {"name":"Acme"}
      - POST /accounts {"name":"Core"}
      - POST /accounts/1/contacts {"name":"Ann","age":1}
      - {request: 'POST /accounts/2/contacts {"name":"Bob","age":2}', id: bob}
      - {request: 'POST /accounts/2/contacts {"name":"Bob","age":2}', id: bob}
  - action: resend
    input: "company,person,age\nAcme,Bob,2\nAcme,Ann,1\nCore,Cyd,3\n"
    requests:
      - {request: 'POST /accounts/2/contacts {"name":"Bob","age":2}', id: bob}
      - POST /accounts/3/contacts {"name":"Cyd","age":3}
    files: {ids.csv: "id,who\n2,Bob\n1,Ann\n3,Cyd\n"}
