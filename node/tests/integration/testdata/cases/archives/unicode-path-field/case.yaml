about: The Unicode path field gives the name, also if the stored one has a backslash byte inside a character.
runs:
  - input: {file: names.zip}
    counts: {written: 3}
    files: {Bjørn.txt: one, Отчёт.txt: two, 予定表.txt: three}
