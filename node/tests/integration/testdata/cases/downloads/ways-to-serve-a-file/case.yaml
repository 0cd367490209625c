about: A CSV file is read whatever its type, charset, compression and name.
runs:
  - about: Plain
    replies: [{request: GET /export.csv, headers: {Content-Type: text/csv}, body: &list "sku,price\nKöln,1.50\nB,2\n"}]
    counts: {written: 2}
    files:
      download-${any}.jsonl: &export |
        {"sku":"Köln","price":1.5,"file":"export.csv"}
        {"sku":"B","price":2,"file":"export.csv"}
  - about: A name with a path
    replies: [{request: GET /export.csv, headers: {Content-Type: text/html, Content-Disposition: 'attachment; filename="../May.csv"'}, body: *list}]
    counts: {written: 2}
    files:
      download-${any}.jsonl: |
        {"sku":"Köln","price":1.5,"file":"May.csv"}
        {"sku":"B","price":2,"file":"May.csv"}
  - about: Another charset
    replies: [{request: GET /export.csv, headers: {Content-Type: text/csv; charset=ISO-8859-1}, body: {text: *list, charset: iso-8859-1}}]
    counts: {written: 2}
    files:
      download-${any}.jsonl: *export
  - about: A wrong charset
    replies: [{request: GET /export.csv, headers: {Content-Type: text/csv; charset=ISO-8859-1}, body: *list}]
    counts: {written: 2}
    files:
      download-${any}.jsonl: *export
  - about: Compressed in transit
    replies: [{request: GET /export.csv, headers: {Content-Encoding: gzip}, body: {text: *list, gzip: true}}]
    counts: {written: 2}
    files:
      download-${any}.jsonl: *export
  - about: A gzip file
    replies: [{request: GET /export.csv, headers: {Content-Type: application/gzip; charset=binary}, body: {text: *list, gzip: true}}]
    counts: {written: 2}
    files:
      download-${any}.jsonl: *export
  - about: An archive
    replies: [{request: GET /export.csv, body: {zip: {in/a.csv: *list}}}]
    counts: {written: 2}
    files:
      download-${any}.jsonl: |
        {"sku":"Köln","price":1.5,"file":"a.csv"}
        {"sku":"B","price":2,"file":"a.csv"}
  - about: No length
    replies: [{request: GET /export.csv, raw: "\r\nsku,price\nKöln,1.50\nB,2\n"}]
    counts: {written: 2}
    files:
      download-${any}.jsonl: *export
