about: An empty first piece counts, but stray spaces around words do not.
runs:
  - input: '[{"row": "\tB\tC", "name": " Ada Byron "}]'
    counts: {written: 1}
    requests: ['POST /values {"second":"B","first":"Ada","last":"Byron"}']
