about: Totals by a code, a hash total and the number of blocks are verified.
runs:
  - input: {name: a.txt, text: "11000\n60229000001250\n60278001000300\n60327002000075\n60230001000000\n902024004000030000013250001025\n99999999\n99999999\n"}
    counts: {written: 4}
    files:
      a.csv: "code,amount\n22,12.50\n27,3.00\n32,0.75\n23,0.00\n"
  - about: A credit has become a debit
    input: {name: b.txt, text: "11000\n60229000001250\n60278001000300\n60277002000075\n60230001000000\n902024004000030000013250001025\n99999999\n99999999\n"}
    error: ["line 6", "end.credits is 2, but the count of the lines is 1"]
  - about: A bank is altered
    input: {name: c.txt, text: "11000\n60229000001250\n60278001000300\n60327003000075\n60230001000000\n902024004000030000013250001025\n99999999\n99999999\n"}
    error: ["end.hash is 4004, but the sum of the lines is 4005"]
  - about: The number of blocks is wrong
    input: {name: d.txt, text: "11000\n60229000001250\n60278001000300\n60327002000075\n60230001000000\n903024004000030000013250001025\n99999999\n99999999\n"}
    error: ["end.blocks is 3, but the number of blocks is 2"]
  - about: The file is cut between two lines of its padding
    input: {name: e.txt, text: "11000\n60229000001250\n60278001000300\n60327002000075\n60230001000000\n902024004000030000013250001025\n99999999\n"}
    error: ["ends inside a block of 4 lines"]
  - about: The file is cut inside its last line
    input: {name: f.txt, text: "11000\n60229000001250\n60278001000300\n60327002000075\n60230001000000\n902024004000030000013250001025\n99999999\n999999"}
    error: ["ends inside a block of 4 lines"]
