about: With the header and the line as its key, the step changed skips a repeated file, but no equal payment.
setup: CREATE TABLE payments (amount integer)
runs:
  - input: {name: a.txt, text: "1A\n6005\n6005\n90010\n"}
    counts: {written: 2}
    rows: {payments: [[5], [5]]}
  - input: {name: b.txt, text: "1A\n6005\n6005\n90010\n"}
    counts: {skipped: 2}
  - input: {name: c.txt, text: "1B\n6005\n6005\n90010\n"}
    counts: {written: 2}
    rows: {payments: [[5], [5], [5], [5]]}
