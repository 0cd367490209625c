about: A record that waits for the removal retains its response, and its request is not repeated after a confirmation.
databases: [sqlite]
setup: |
  CREATE TABLE articles (sku varchar(20) PRIMARY KEY, ean varchar(13) UNIQUE, remote text);
  INSERT INTO articles VALUES ('A', '1', NULL), ('B', '2', NULL), ('C', '3', NULL)
runs:
  - input: "sku;ean\nC2;3\nA;1\n"
    replies: [{body: '{"id": "c"}'}, {body: '{"id": "a"}'}]
    requests: ['POST /articles {"sku":"C2"}', 'POST /articles {"sku":"A"}']
    error: lacks 2 of the 3 rows
    rows: {articles: [[A, "1", a], [B, "2", null], [C, "3", null]]}
    todo: removal
  - action: confirm
    rows: {articles: [[A, "1", a], [C2, "3", c]]}
