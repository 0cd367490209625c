about: All rows of a file with a key, sorted with empty values last. An unmatched row is a list of one.
runs:
  - existing: {stock.txt: ["Article,Bin,Qty\nA,x,9\nA,y,\nC,z,1\nA,w,10\nA,v,9\n", {text: "M,{n},1\n", repeat: 10001}]}
    input: "sku\nA\nB\nM\n"
    counts: {written: 3, rejected: 1}
    requests: ['POST /a {"sku":"A","bins":["w","x","v","y"]}', 'POST /a {"sku":"B","bins":[]}', 'POST /a {"bins":["z"]}']
    rejections: [{line: 4, reason: more than 10000 matches}]
