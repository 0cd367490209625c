about: Each item of a delimited file has its order, the trailer of that, and the file's header. Inner totals are verified too.
runs:
  - input: |
      H;North
      O;1
      I;"A;1";1.200,50
      I;B;0,25;;
      S;1.200,75
      O;2
      I;B;0,25
      S;0,25
      T;9
    counts: {written: 3}
    files:
      items.csv: |
        shop,order,sku,amount,of
        North,1,A;1,1200.50,1200.75
        North,1,B,0.25,1200.75
        North,2,B,0.25,0.25
  - input: "H;North\nO;1\nI;A;1,50\nS;1,25\nT;5\n"
    error: [line 4, sum.amount is 1.25]
  - input: "H;North\nO;1\nI;A;1,50\nO;2\nS;0\nT;6\n"
    error: sum is missing under order, which starts on line 2
  - input: "H;North\nI;A;1,50\nT;3\n"
    error: [line 2, not under a line order]
