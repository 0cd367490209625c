about: The content of a gzip file is judged like an uncompressed download.
databases: [sqlite]
setup: CREATE TABLE items (sku text)
runs:
  - replies: [{request: GET /items.json.gz, body: {text: '{"items":[{"sku":"A"}],"has_more":true}', gzip: true}}]
    error: the download is incomplete
  - replies: [{request: GET /items.json.gz, body: {text: '{"items":[],"error":"export failed"}', gzip: true}}]
    error: the API reported an error
  - replies: [{request: GET /items.json.gz, body: {text: "<!DOCTYPE html><p>Log in", gzip: true}}]
    error: a web page
  - replies: [{request: GET /items.json.gz, body: {text: '{"items":[{"sku":"A"}],"has_more":false}', gzip: true}}]
    counts: {written: 1}
    rows: {items: [[A]]}
