about: Only the fields that the target uses are compared, trimmed and by their type.
runs:
  - input: "sku,price,code\nA,12,7\nB,100,7\n"
    counts: {written: 2}
    requests:
      - POST /prices {"sku":"A","price":12,"code":"7"}
      - POST /prices {"sku":"B","price":100,"code":"7"}
  - input: "exported,sku,price,code\nmonday,A,12.0,7 \nmonday,B ,100.00,7\n"
    counts: {skipped: 2}
  - about: A text is not a number, and the zeros of an integer count.
    input: "sku,price,code\nA,12,7.0\nB,10,7\n"
    counts: {written: 2}
    requests:
      - POST /prices {"sku":"A","price":12,"code":"7.0"}
      - POST /prices {"sku":"B","price":10,"code":"7"}
