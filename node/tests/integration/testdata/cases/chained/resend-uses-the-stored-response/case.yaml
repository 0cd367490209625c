about: A resent record does not create its account again, also after the target and its response were renamed.
connections:
  api: {retries: 0}
runs:
  - input: "company,person,age\nAcme,Ann,1\nAcme,Ann,1\nBolt,Bob,2\nCore,Cy,old\nDyn,Dan,4\nBig,Eve,5\n"
    replies:
      - {request: POST /accounts, body: '{"id": 1, "number": "N1", "error": null, "errors": []}'}
      - {request: POST /accounts, body: '{"id": 2, "number": "N2", "error": null, "errors": []}'}
      - {request: POST /accounts, body: '{"id": 3, "number": "N3", "error": null, "errors": []}'}
      - {request: POST /accounts, body: '{"id": 4, "number": "N4", "error": null, "errors": []}'}
      - {request: POST /accounts, body: '{"id": 9007199254740993, "number": "N9007199254740993", "error": null, "errors": []}'}
      - {request: POST /accounts/3/contacts, status: 422}
      - {request: POST /accounts/4/contacts, status: 422}
    counts: {written: 3, rejected: 3}
    rejections: [{line: 4, reason: "422"}, {line: 5, reason: not a}, {line: 6, reason: "422"}]
    requests:
      - POST /accounts {"name":"Acme"}
      - POST /accounts {"name":"Acme"}
      - POST /accounts {"name":"Bolt"}
      - POST /accounts {"name":"Dyn"}
      - POST /accounts {"name":"Big"}
      - {request: 'POST /accounts/1/contacts {"name":"Ann","age":1}', id: ann}
      - {request: 'POST /accounts/2/contacts {"name":"Ann","age":1}', id: ann-again}
      - {request: 'POST /accounts/3/contacts {"name":"Bob","age":2}', id: bob}
      - POST /accounts/4/contacts {"name":"Dan","age":4}
      - POST /accounts/9007199254740993/contacts {"name":"Eve","age":5}
  - action: resend
    line: 4
    replies:
      - {request: POST /accounts/3/contacts, status: 422}
    state: refused
    requests:
      - {request: 'POST /accounts/3/contacts {"name":"Bob","age":2}', id: bob}
  - action: resend
    line: 4
    requests:
      - {request: 'POST /accounts/3/contacts {"name":"Bob","age":2}', id: bob}
  - integration: renamed.yaml
    action: resend
    line: 6
    input: '{"company":"Dyn","person":"Don","age":"4"}'
    requests:
      - POST /accounts/N4/contacts {"name":"Don","age":4}
