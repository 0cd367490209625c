about: A record that is rejected before it is matched fails the input. Later rejections do not, and an added record can be resent.
runs:
  - existing: {stock.txt: "Article,Qty\nA,1\nB,2\nB,2\nC,many\nD,4\n"}
    input: "sku,price\nA,1\nB,free\n"
    error: ["line 3", would report the rows of that record as unmatched]
  - about: The filter skips D, so its row is unmatched. The added records bypass the filter.
    input: "sku,price\nA,1\nB,2\nD,0\n"
    counts: {written: 2, skipped: 1, rejected: 2}
    requests: ['POST /a {"sku":"A","qty":1}', 'POST /a {"sku":"D","qty":4}']
    rejections: [{line: 3, reason: several matches}, {line: 5, reason: many}]
  - action: resend
    line: 5
    input: '{"$stock": {"Article": "C", "Qty": "3"}}'
    requests: ['POST /a {"sku":"C","qty":3}']
