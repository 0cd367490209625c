about: A function that may write is called once for each record.
databases: [postgres, mariadb]
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE log (id integer, n integer)
  - CREATE TABLE counter (n integer)
  - INSERT INTO counter VALUES (0)
  - postgres: CREATE FUNCTION draw() RETURNS integer LANGUAGE sql AS 'UPDATE counter SET n = n + 1 RETURNING n'
    mariadb: CREATE FUNCTION draw() RETURNS integer BEGIN UPDATE counter SET n = n + 1; RETURN (SELECT n FROM counter); END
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
      counter: [[3]]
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
