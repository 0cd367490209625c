about: With a type, two fields are ordered as numbers. A comparison with a word needs none.
runs:
  - input: "sku,stock,minimum\nA,100,20\nB,9,20\nZ,9,20\n"
    counts: {written: 1, skipped: 2}
    requests: ['POST / {"sku":"B"}']
