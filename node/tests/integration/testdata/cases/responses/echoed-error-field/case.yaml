about: A field that the response only repeats is no error, wherever it is. Another value in that field is one.
runs:
  - input: "sku;error\nA;E42\nB;E42\nC;E42\n"
    replies:
      - body: '{"sku": "A", "error": "E42"}'
      - body: '{"created": [{"id": 2, "error": "E42"}]}'
      - body: '{"error": "no such device"}'
    requests:
      - 'POST /prices {"sku":"A","error":"E42"}'
      - 'POST /prices {"sku":"B","error":"E42"}'
      - 'POST /prices {"sku":"C","error":"E42"}'
    counts: {written: 2, rejected: 1}
    rejections:
      - {line: 4, reason: no such device}
