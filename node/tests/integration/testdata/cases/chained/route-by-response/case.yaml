about: A condition can use a response. A record is converted only for the targets that it reaches.
connections:
  api: {retries: 0}
runs:
  - input: "company,person,age\nAcme,Ann,1\nBolt,Bob,old\n"
    replies:
      - {request: POST /accounts, body: '{"id": 1, "number": "N1", "error": null, "errors": []}'}
      - {request: POST /accounts, body: '{"id": 2, "number": "N2", "error": null, "errors": []}'}
    counts: {written: 2}
    requests:
      - POST /accounts {"name":"Acme"}
      - POST /accounts {"name":"Bolt"}
      - POST /accounts/1/contacts {"name":"Ann","age":1}
    files:
      all.csv: "company\nAcme\nBolt\n"
      N2.json: |
        {"company":"Bolt","person":"Bob","age":"old"}
