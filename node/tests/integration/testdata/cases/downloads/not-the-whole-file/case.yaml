about: A response that is incomplete, or is not the expected file, fails the run and writes nothing.
connections:
  api: {max_answer: 100KiB, breaker: {failures: 0}}
runs:
  - about: Shorter than its length
    replies: [{request: GET /export.csv, raw: "Content-Length: 99\r\n\r\nsku,price\nKöln,1.50\nB,2\n"}]
    error: interrupted
  - about: No last chunk
    replies: [{request: GET /export.csv, raw: "Transfer-Encoding: chunked\r\n\r\ne\r\nsku,price\nA,1\n\r\n"}]
    error: interrupted
  - about: Neither a length nor a line break
    replies: [{request: GET /export.csv, raw: "\r\nsku,price\nA,1"}]
    error: may be truncated
  - about: A truncated gzip file
    replies: [{request: GET /export.csv, body: !!binary H4sIAAAAAAACAyvOLtUpKMpMTuXyPrwtJ0/HUM/UgMtJx4gLALRLmg==}]
    error: damaged or incomplete
  - about: A login page
    replies: [{request: GET /export.csv, headers: {Content-Type: text/csv}, body: "\n<!DOCTYPE html>\n<p>Log in"}]
    error: a web page instead
  - about: JSON
    replies: [{request: GET /export.csv, body: '{"error":"quota"}'}]
    error: JSON instead
  - about: Other text
    replies: [{request: GET /export.csv, body: "Try again later\n"}]
    error: has no column
  - about: A range
    replies: [{request: GET /export.csv, status: 206, body: &list "sku,price\nKöln,1.50\nB,2\n"}]
    error: only a part
  - about: Not ready
    replies: [{request: GET /export.csv, status: 202}]
    error: not ready
  - about: A first page
    replies: [{request: GET /export.csv, headers: {Link: "<?p=2>; rel=next"}, body: *list}]
    error: names a next page
  - about: A redirect
    replies: [{request: GET /export.csv, status: 302, headers: {Location: /b.csv}}]
    error: set follow_redirects
  - about: Too large
    replies: [{request: GET /export.csv, body: [*list, {text: "A,1\n", repeat: 30000}]}]
    error: max_answer
  - about: Another notation
    replies: [{request: GET /export.csv, body: "sku;price\nA;1,50\nB;2,25\n"}]
    error: another notation
