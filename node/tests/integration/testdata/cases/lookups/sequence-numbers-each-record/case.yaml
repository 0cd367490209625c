about: Three orders get three numbers, which all targets and attempts share.
databases: postgres
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE log (id integer, n integer)
  - CREATE SEQUENCE invoice_no
runs:
  - input: "id,sku,q\n1,A,1\n2,A,1\n3,A,1\n"
    replies: [{status: 200}, {status: 503}]
    error: "503"
    requests:
      - POST /orders {"id":1,"n":1}
      - POST /orders {"id":2,"n":2}
      - POST /orders {"id":2,"n":2}
    rows:
      log: [[1, 1], [2, 2], [3, 3]]
  - about: The retry uses the stored results.
    action: resend
    replies: [{status: 200}, {status: 422}]
    rejections: [{line: 4, reason: "422"}]
    requests:
      - POST /orders {"id":2,"n":2}
      - POST /orders {"id":3,"n":3}
  - about: So does the resend of a rejected record.
    action: resend
    line: 4
    requests:
      - POST /orders {"id":3,"n":3}
