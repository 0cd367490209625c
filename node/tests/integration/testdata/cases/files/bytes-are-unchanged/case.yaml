about: A file is moved byte for byte, also if it is empty or already there.
runs:
  - &stock
    input: {name: stock.csv, text: "\ufeffsku;qty\r\n"}
    counts: {written: 1}
    files: {stock.csv: "\ufeffsku;qty\r\n"}
  - input: {name: b.pdf, text: !!binary JVBERgD/}
    counts: {written: 1}
    files: {b.pdf: !!binary JVBERgD/}
  - *stock
  - input: {name: ready, text: ""}
    counts: {written: 1}
    files: {ready: ""}
