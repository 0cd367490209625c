about: Positions and the record length can count bytes.
runs:
  - input: ÄB1CDE2
    counts: {written: 2}
    requests:
      - 'POST /stock {"sku":"ÄB","qty":1}'
      - 'POST /stock {"sku":"CDE","qty":2}'
