about: A pattern can differ between records. An invalid one rejects only its record.
runs:
  - input: |
      {"text":"ab12","pattern":"[0-9]+"}
      {"text":"ab12","pattern":"(a"}
      {"text":"ab12","pattern":"(x)|(b)"}
    counts: {written: 2, rejected: 1}
    rejections: [{line: 2, reason: 'the pattern "(a" is invalid'}]
    requests: ['POST /r {"part":"12"}', 'POST /r {"part":"b"}']
