about: A stored gzip file has one layer of compression, whether Content-Encoding describes that layer or a second one.
runs:
  - replies: [{request: GET /dump.csv.gz, headers: {Content-Type: application/gzip, Content-Encoding: gzip}, body: {text: "sku\nA\n", gzip: true}}]
    counts: {written: 1}
    files: {dump.csv.gz: {text: "sku\nA\n", gzip: true}}
  - about: Only the name shows that it is a gzip file.
    replies: [{request: GET /dump.csv.gz, headers: {Content-Type: text/csv, Content-Encoding: x-gzip}, body: {text: "sku\nB\n", gzip: true}}]
    counts: {written: 1}
    files: {dump.csv.gz: {text: "sku\nB\n", gzip: true}}
  - replies: [{request: GET /dump.csv.gz, headers: {Content-Type: application/gzip, Content-Encoding: gzip}, body: {parts: [{text: "sku\nC\n", gzip: true}], gzip: true}}]
    counts: {written: 1}
    files: {dump.csv.gz: {text: "sku\nC\n", gzip: true}}
  - about: A compressed login page is not the file.
    replies: [{request: GET /dump.csv.gz, headers: {Content-Type: text/html, Content-Encoding: gzip}, body: {text: "<!DOCTYPE html><p>Log in", gzip: true}}]
    error: a web page
