about: A large group is written in parts. If it is invalid, it fails the run after the other groups have their files.
runs:
  - input: ["shop,n\nfirst,1\n", &large {text: "large,{n}\n", repeat: 10001}, "last,2\n"]
    counts: {written: 10003}
    files:
      shop-first-1.csv: "n\n1\n"
      shop-large-10001.csv: ["n\n", {text: "{n}\n", repeat: 10001}]
      shop-last-1.csv: "n\n2\n"
  - input: ["shop,n\n", *large, "large,x\n", {text: "next,1\n", repeat: 2000}]
    error: '"x"'
    files:
      shop-next-2000.csv: ["n\n", {text: "1\n", repeat: 2000}]
