about: With accept, only the status counts.
runs:
  - input: "sku;price\nA;1\n"
    replies:
      - body: '{"error": "already known"}'
    requests:
      - 'POST /prices {"sku":"A","price":"1"}'
    counts: {written: 1}
