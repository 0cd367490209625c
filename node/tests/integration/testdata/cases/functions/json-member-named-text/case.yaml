about: "In JSON, #text is a member like any other."
runs:
  - input: '[{"image": {"#text": "a.png", "size": "small"}}]'
    counts: {written: 1}
    requests: ['POST /values {"url":"a.png"}']
