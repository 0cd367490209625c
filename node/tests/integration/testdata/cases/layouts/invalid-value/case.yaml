about: An invalid number that is in no total rejects only its record, which is stored with the fields around it.
databases: [sqlite]
setup: CREATE TABLE stock (site text, sku text, kg numeric(9,2), bins integer, label text, counted integer)
runs:
  - input: "00W1  \n10A1  001250+01Schräge \n10B2  000075-x2Nut     \n10C3  000100 03        \n9900300001275\n"
    counts: {written: 2, rejected: 1}
    rejections: [{line: 3, reason: '"x2", which is not a number'}]
    rows: {stock: [[W1, A1, 12.5, 1, Schräge, 3], [W1, C3, 1, 3, null, 3]]}
  - about: A corrected number without its decimal point could mean 75 or 0.75
    action: resend
    line: 3
    input: '{"sku": "B2", "kg": "75", "bins": "2", "label": "Nut", "$parent": {"head": {"site": "W9"}, "end": {"lines": "3"}}}'
    state: refused
    error: has two readings
    rows: {stock: [[W1, A1, 12.5, 1, Schräge, 3], [W1, C3, 1, 3, null, 3]]}
  - action: resend
    line: 3
    input: '{"sku": "B2", "kg": "-0.75", "bins": "2", "label": "Nut", "$parent": {"head": {"site": "W9"}, "end": {"lines": "3"}}}'
    rows: {stock: [[W1, A1, 12.5, 1, Schräge, 3], [W1, C3, 1, 3, null, 3], [W9, B2, -0.75, 2, Nut, 3]]}
  - about: A trailer that is cut between its columns fails the file, even if they would be zero
    input: "00W1  \n99"
    error: the file ends before the number "lines"
