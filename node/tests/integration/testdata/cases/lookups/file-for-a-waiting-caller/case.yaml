about: A missing file is not the caller's fault, unlike a key without a match.
runs:
  - input: '{"sku": "A"}'
    error: missing or empty
    response: "503"
  - existing: {stock.txt: "Article,Qty\nA,1\n"}
    input: '{"sku": "B"}'
    error: has no match
    response: "422"
  - input: '{"sku": "A"}'
    counts: {written: 1}
    requests: ['POST /a {"qty":1}']
