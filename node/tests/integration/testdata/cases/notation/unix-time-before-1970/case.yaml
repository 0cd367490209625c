about: A negative Unix time is before 1970, unless it is a placeholder.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty text)
runs:
  - input: '[{"sku":"A","qty":0},{"sku":"B","qty":-631152000000},{"sku":"C","qty":-86400950},{"sku":"D","qty":-1}]'
    counts: {written: 3, rejected: 1}
    rejections: [{line: 1, reason: unix_ms}]
    rows:
      SELECT sku, strftime('%Y%m%d %H%M%f', qty) FROM stock: [[A, 19700101 000000.000], [B, 19500101 000000.000], [C, 19691230 235959.050]]
      SELECT count(*) FROM stock: [[3]]
