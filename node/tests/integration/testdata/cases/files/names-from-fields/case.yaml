about: A field cannot make a name leave its folder, name a device, or replace the file of another record.
runs:
  - input: '[{"id":"a","v":1},{"id":"A","v":2},{"id":"b/../../c","v":3},{"id":"NUL","v":4},{"id":"","v":5},{"id":"a","v":6}]'
    counts: {written: 2, rejected: 4}
    rejections:
      - {line: 2, reason: another record}
      - {line: 4, reason: device}
      - {line: 5, reason: empty}
      - {line: 6, reason: another record}
    files:
      named/a.json: |
        {"id":"a","v":1}
      named/b_.._.._c.json: |
        {"id":"b/../../c","v":3}
  - input: '{"id":"a","v":7}'
    counts: {written: 1}
    files:
      named/a.json: |
        {"id":"a","v":7}
  - action: resend
    line: 6
    files:
      named/a-${any}.json: |
        {"id":"a","v":6}
