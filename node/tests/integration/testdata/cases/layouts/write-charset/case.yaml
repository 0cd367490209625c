about: A character occupies one position in the file's character set, which must have it.
runs:
  - input: {name: a.csv, text: "Name,Weight,Day\nMüller,1,\nŁódź,1,\n"}
    counts: {written: 1, rejected: 1}
    rejections: [{line: 3, reason: windows-1252}]
    files:
      a.txt: {text: "00W1  003\r\n10Müller   001000        \r\n99001000+\r\n", charset: windows-1252}
