about: One group gets one reply, after the file of the run. Several groups are rejected before anything is written.
runs:
  - input: '[{"order": "A", "sku": "a<b", "qty": 2}, {"order": "A", "sku": "c", "qty": 3}]'
    response: ['200 ', '<order no="A"><line><sku>a&lt;b</sku></line><line><sku>c</sku></line><qty>5</qty></order>']
    counts: {written: 2}
    files: {'${any}.csv': "order\nA\n"}
  - input: '[{"order": "A", "sku": "a", "qty": 2}, {"order": "B", "sku": "c", "qty": 3}]'
    error: gets only one reply
    response: '422 '
