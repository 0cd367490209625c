about: Totals select their lines by a code, a hash total retains its last digits, and the last block is filled.
warnings: [{at: targets.0, code: layout_repeats}]
runs:
  - input: {name: a.csv, text: "Code,Bank,Amount\n22,9000,12.5\n27,8001,3\n32,7002,0.75\n23,1,0\n"}
    counts: {written: 4}
    files:
      a.txt: "11000\n60229000001250\n60278001000300\n60327002000075\n60230001000000\n902024004000030000013250001025\n99999999\n99999999\n"
  - about: A full block has no padding, and the net total can be negative
    input: {name: b.csv, text: "Code,Bank,Amount\n22,1,1\n27,2,3\n"}
    counts: {written: 2}
    files:
      b.txt: "11000\n60220001000100\n60270002000300\n90101000300003000000100-000200\n"
  - about: An amount that would be in no total fails the run
    input: {name: c.csv, text: "Code,Bank,Amount\n22,1,1\n37,2,3\n"}
    error: ["no sum of amount includes the code"]
  - about: So does a negative amount, for which the column has no sign
    input: {name: d.csv, text: "Code,Bank,Amount\n22,1,-1\n"}
    error: ["is negative, but its column has no sign"]
