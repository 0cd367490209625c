about: Each of 30 steps can edit the previous result. Their combinations are not enumerated, and the notation is still checked.
runs:
  - input: "price;clean\n(3)1,5(30);Y\n2,25;N\n"
    counts: {written: 2}
    requests:
      - 'POST /prices {"price":1.5}'
      - 'POST /prices {"price":2.25}'
  - input: "price;clean\n3.125;N\n2.5;N\n1.75;N\n"
    error: another notation
