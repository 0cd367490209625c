about: Zeros follow the sign of a number. The spaces of pad reach the target, and those of the source are still trimmed.
runs:
  - input: '[{"n": "-5", "unit": " kg ", "tags": ["a"]}, {"n": "-X ", "unit": "m", "tags": ["b"]}]'
    counts: {written: 2}
    requests:
      - 'POST /values {"zeros":"-0005","joined":"  -5|kg","later":"  -5|kg","nested":"N  -5","list":" a|kg","plain":"-5|kg"}'
      - 'POST /values {"zeros":"000-X","joined":"  -X|m","later":"  -X|m","nested":"N  -X","list":" b|m","plain":"-X|m"}'
