about: A record whose response has an error anywhere is rejected and not remembered, so the next run sends it again.
runs:
  - input: "sku;price\nA;1\nB;1\nC;1\nD;1\nE;1\n"
    replies:
      - body: '{"update": [{"id": 7}]}'
      - body: '{"update": [{"id": 0, "error": {"code": "invalid_id"}}]}'
      - body: '{"ErrorCode": 17, "ErrorMessage": "unknown article"}'
      - body: '{"data": {"priceSet": {"userErrors": [{"message": "archived"}]}}}'
      - body: '<reply><items><item><error>locked</error></item></items></reply>'
    requests:
      - 'POST /prices {"sku":"A","price":"1"}'
      - 'POST /prices {"sku":"B","price":"1"}'
      - 'POST /prices {"sku":"C","price":"1"}'
      - 'POST /prices {"sku":"D","price":"1"}'
      - 'POST /prices {"sku":"E","price":"1"}'
    counts: {written: 1, rejected: 4}
    rejections:
      - {line: 3, reason: invalid_id}
      - {line: 4, reason: unknown article}
      - {line: 5, reason: archived}
      - {line: 6, reason: locked}
  - input: "sku;price\nA;1\nB;1\nC;1\nD;1\nE;1\n"
    requests:
      - 'POST /prices {"sku":"B","price":"1"}'
      - 'POST /prices {"sku":"C","price":"1"}'
      - 'POST /prices {"sku":"D","price":"1"}'
      - 'POST /prices {"sku":"E","price":"1"}'
    counts: {written: 4, skipped: 1}
