about: A file that was compressed only for the transfer is stored as the server has it.
runs:
  - replies: [{request: GET /dump.csv, headers: {Content-Type: text/csv, Content-Encoding: gzip}, body: {text: "sku\nA\n", gzip: true}}]
    counts: {written: 1}
    files: {dump.csv: "sku\nA\n"}
