about: The last record of a file without its usual line break is rejected, and a resend accepts it.
databases: [sqlite]
setup: CREATE TABLE stock (id VARCHAR(9) PRIMARY KEY, n INTEGER)
runs:
  - input: "id,n\na,1\nb,12500\n"
    counts: {written: 2}
    rows: {stock: [[a, 1], [b, 12500]]}
  - input: "id,n\na,2\nb,12"
    counts: {written: 1, rejected: 1}
    rejections: [{line: 3, reason: [may be truncated, resend it to accept it]}]
    rows: {stock: [[a, 2], [b, 12500]]}
  - action: resend
    line: 3
    rows: {stock: [[a, 2], [b, 12]]}
