about: Two targets share one workbook, which is delivered at the place of the last, and is whole after a failed attempt.
runs:
  - input: {name: a.csv, text: "region,sku,sales\nNorth,A,1\nSouth,B,4\n"}
    replies: [{status: 503}]
    error: "503"
    requests: ['POST /sales {"sku":"A"}']
  - action: resend
    requests: ['POST /sales {"sku":"A"}', 'POST /sales {"sku":"B"}']
    files:
      a.xlsx: "# Large\n\"Sales\"\n4\n# North\n\"Article\"\n\"A\"\n"
  - about: Only the first target has a record
    input: {name: b.csv, text: "region,sku,sales\nSouth,C,5\n"}
    counts: {written: 1}
    requests: ['POST /sales {"sku":"C"}']
    files:
      b.xlsx: "# Large\n\"Sales\"\n5\n"
  - input: {name: c.csv, text: "region,sku,sales\nlarge,D,1\n"}
    error: two targets write the sheet
    requests: ['POST /sales {"sku":"D"}']
