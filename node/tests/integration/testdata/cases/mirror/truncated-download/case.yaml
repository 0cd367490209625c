about: A confirmation covers only the download that it asked about.
databases: sqlite
setup:
  - CREATE TABLE mirrored (sku integer UNIQUE, qty integer CHECK (qty >= 0))
  - INSERT INTO mirrored VALUES (1, 1), (2, 1), (3, 1), (4, 1)
runs:
  - replies: [{request: GET /stock.csv, body: "sku,qty\n1,100\n2,200\n3,300\n4,400\n"}]
    counts: {written: 4}
    rows:
      mirrored: [[1, 100], [2, 200], [3, 300], [4, 400]]
  - replies: [{request: GET /stock.csv, body: "sku,qty\n1,100\n2,200\n3,30"}]
    error: confirm or decline
    removal: {reason: truncated, id: first}
  - action: confirm
    replies: [{request: GET /stock.csv, body: "sku,qty\n1,100\n2,200\n3,3"}]
    error: confirm or decline
    removal: {reason: truncated, id: second}
  - action: confirm
    replies: [{request: GET /stock.csv, body: "sku,qty\n1,100\n2,200\n3,3"}]
    counts: {written: 3, removed: 1}
    rows:
      mirrored: [[1, 100], [2, 200], [3, 3]]
  - replies: [{request: GET /stock.csv, raw: "\r\nsku,qty\n1,100\n2,2"}]
    error: have the server send a Content-Length
