about: A short last line of a file with trimmed lines is rejected, and one with the full width passes.
runs:
  - input: "a -147.8761 Nome\nb -150.0000 Ely\n"
    counts: {written: 2}
    requests: ['POST /n {"n":"-147.8761"}', 'POST /n {"n":"-150.0000"}']
  - input: "b -150.0000 Ely\na -14"
    counts: {written: 1, rejected: 1}
    rejections: [{line: 2, reason: may be truncated}]
    requests: ['POST /n {"n":"-150.0000"}']
  - input: "b -151.0000 Ely\n"
    counts: {written: 1}
    requests: ['POST /n {"n":"-151.0000"}']
  - input: "b -152.0000 Ely\na -147.8761 Nome"
    counts: {written: 2}
    requests: ['POST /n {"n":"-152.0000"}', 'POST /n {"n":"-147.8761"}']
