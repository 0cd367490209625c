about: A warning of PHP is not part of the response, also for a condition.
runs:
  - input: "sku;price\nA;1\nB;1\n"
    replies:
      - {headers: {Content-Type: text/html}, body: '<br /><b>Warning</b>: x on line <b>3</b><br />{"code": "A"}'}
      - {headers: {Content-Type: text/html}, body: '<br /><b>Warning</b>: x on line <b>3</b><br />{"code": "A", "success": 0}'}
    requests:
      - 'POST /prices {"sku":"A","price":"1"}'
      - 'POST /prices {"sku":"B","price":"1"}'
    counts: {written: 1, rejected: 1}
    rejections: [{line: 3, reason: '"success":0'}]
