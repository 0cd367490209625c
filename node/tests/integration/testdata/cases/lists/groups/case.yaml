about: The lines of a record are grouped at two levels, with exact totals. Equal numbers form one group in any notation.
runs:
  - input: |
      [{"id": 1, "lines": [{"rate": "7", "account": "b", "amount": 0.1}, {"rate": "19", "account": "a", "amount": 5}, {"rate": "7.00", "account": "a", "amount": 0.2},
                           {"rate": "5", "account": "a", "amount": 0}, {"rate": "7", "account": "b", "amount": 1}]},
       {"id": 2, "lines": [{"rate": "7", "account": "a", "amount": "much"}]},
       {"id": 3, "lines": []}]
    counts: {written: 1, rejected: 2}
    rejections: [{line: 3, reason: not a number}, {line: 4, reason: has no value in any of the fields}]
    requests:
      - 'POST /taxes {"taxes":[{"rate":19,"net":5,"n":1,"accounts":[{"name":"a","most":5}]},{"rate":7,"net":1.3,"n":3,"accounts":[{"name":"b","most":1},{"name":"a","most":0.2}]}]}'
