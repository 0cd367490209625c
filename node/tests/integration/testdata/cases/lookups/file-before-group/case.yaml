about: Added records join the groups. The file has the source's notation.
runs:
  - existing: {stock.txt: "Article;Site;Qty\nA;North;1,5\nB;South;2\nC;North;1.000,25\n"}
    input: "sku\nA\nB\n"
    counts: {written: 3}
    requests: ['POST /a {"site":"North","qty":1001.75}', 'POST /a {"site":"South","qty":2}']
