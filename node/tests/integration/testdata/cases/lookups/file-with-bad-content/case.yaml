about: A file that is missing or cannot be used fails the input before anything is written, and a resend reads it again.
runs:
  - input: "sku\nA\n"
    error: [needs the file stock.txt, missing or empty]
  - existing: {stock.txt: ""}
    action: resend
    state: refused
    error: missing or empty
  - existing: {stock.txt: "Article,Count\nA,1\nB,2\n"}
    action: resend
    state: refused
    error: ['cannot use the file stock.txt', 'no column "Qty"']
  - existing: {stock.txt: "Article,Qty\nA,1\nB,2,3\n"}
    action: resend
    state: refused
    error: ["line 3: has 3 fields instead of 2"]
  - existing: {stock.txt: "Article,Qty\nA,1\n"}
    action: resend
    state: refused
    error: file.min_records is 2
  - existing: {stock.txt: "Article,Qty\nA,1\nB,2\n"}
    action: resend
    requests: ['POST /a {"sku":"A","qty":1}']
  - existing: {stock.txt: ["Article,Qty\n", {text: "{n},1\n", repeat: 1000001}]}
    input: "sku\nB\n"
    error: it has more than 1000000 rows
