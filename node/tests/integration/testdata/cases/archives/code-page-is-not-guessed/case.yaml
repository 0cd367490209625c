about: A name in a code page fails the run until the source names it. One that is not selected does not matter.
runs:
  - input: {file: unselected.zip}
    counts: {written: 1}
    files: {notes.txt: one}
  - input: {file: selected.zip}
    error: [is not in UTF-8, set source.entry_charset]
  - integration: cp850.yaml
    action: resend
    files: {first.txt: one, Irmão.txt: two}
