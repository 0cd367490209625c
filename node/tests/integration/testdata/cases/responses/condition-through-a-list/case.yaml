about: A condition must hold for each element of a list. An empty list counts as one element without values.
runs:
  - input: "sku;price\nA;1\nB;1\nC;1\nD;1\n"
    replies:
      - body: '{"results": [{"state": "stored"}, {"known": true}], "remarks": []}'
      - body: '{"results": [{"state": "stored"}, {"state": "dropped"}]}'
      - body: '{"results": []}'
      - body: '{"results": [{"state": "stored"}], "remarks": ["rounded"]}'
    requests:
      - 'POST /prices {"sku":"A","price":"1"}'
      - 'POST /prices {"sku":"B","price":"1"}'
      - 'POST /prices {"sku":"C","price":"1"}'
      - 'POST /prices {"sku":"D","price":"1"}'
    counts: {written: 1, rejected: 3}
    rejections:
      - {line: 3, reason: dropped}
      - {line: 4, reason: reports a failure}
      - {line: 5, reason: rounded}
