about: Each row gets the ID of its account. Later runs read a rejected row again, but its account exists.
connections:
  api: {retries: 0}
setup: |
  CREATE TABLE leads (id integer PRIMARY KEY, company text, person text, age integer DEFAULT 1, crm text);
  INSERT INTO leads (id, company, person) VALUES (1, 'Acme', 'Ann'), (2, 'Acme', 'Bob'), (3, 'Core', 'Cy')
runs:
  - replies:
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
      - POST /accounts/2/contacts {"name":"Bob","age":1}
      - POST /accounts/2/contacts {"name":"Bob","age":1}
  - action: resend
    replies:
      - {request: POST /accounts/3/contacts, status: 422}
    counts: {written: 2, rejected: 1}
    rejections: [{line: 3, reason: "422"}]
    requests:
      - POST /accounts/2/contacts {"name":"Bob","age":1}
      - {request: 'POST /accounts/3/contacts {"name":"Cy","age":1}', id: cy}
    rows:
      SELECT crm FROM leads ORDER BY id: [[1], [2], [null]]
  - replies:
      - {request: POST /accounts/3/contacts, status: 422}
    counts: {rejected: 1}
    requests:
      - {request: 'POST /accounts/3/contacts {"name":"Cy","age":1}', id: cy}
  - counts: {written: 1}
    requests:
      - {request: 'POST /accounts/3/contacts {"name":"Cy","age":1}', id: cy}
    rows:
      SELECT crm FROM leads ORDER BY id: [[1], [2], [3]]
