about: Groups span batches and have exact sums. An invalid record or an existing file rejects only its group.
runs:
  - input: ["order;sku;amount\n", {text: "1;A{n};0,10\n2;A{n};0,10\n3;A{n};0,10\n", repeat: 834}]
    counts: {written: 2502}
    files:
      order-1.json: ['{"order":"1","sum":83.4,"lines":[', &lines {text: '{"sku":"A{n}"}', repeat: 834, separator: ","}, "]}\n"]
      order-2.json: ['{"order":"2","sum":83.4,"lines":[', *lines, "]}\n"]
      order-3.json: ['{"order":"3","sum":83.4,"lines":[', *lines, "]}\n"]
  - input: "order;sku;amount\n3;B;1\n40;B;1.000,5\n41;B;1\n41;C;free\n"
    counts: {written: 1, rejected: 3}
    rejections:
      - {line: 2, reason: order-3.json already exists}
      - {line: 5, reason: free}
    files:
      order-40.json: |
        {"order":"40","sum":1000.5,"lines":[{"sku":"B"}]}
