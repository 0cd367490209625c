about: A JSON line shows that it is whole.
runs:
  - input: "{\"n\": \"1\"}\n"
    counts: {written: 1}
    requests: ['POST /n {"n":"1"}']
  - input: "{\"n\": \"2\"}"
    counts: {written: 1}
    requests: ['POST /n {"n":"2"}']
