about: Implied decimals, signs and the fields of the header and the trailer are read alike, however the file was saved.
setup: CREATE TABLE stock (site text, sku text, kg numeric(9,2), bins integer, label text, counted integer)
runs:
  - about: Clean
    before: DELETE FROM stock
    input: {text: "00W1  \n10A1  001250+01Schräge \n10B2  000075-02Nut     \n10C3  000100 03        \n9900300001275\n"}
    counts: {written: 3}
    rows: {stock: [[W1, A1, 12.5, 1, Schräge, 3], [W1, B2, -0.75, 2, Nut, 3], [W1, C3, 1, 3, null, 3]]}
  - about: CR LF, and a final empty line
    before: DELETE FROM stock
    input: {text: "00W1  \r\n10A1  001250+01Schräge \r\n10B2  000075-02Nut     \r\n10C3  000100 03        \r\n9900300001275\r\n\r\n"}
    counts: {written: 3}
    rows: {stock: [[W1, A1, 12.5, 1, Schräge, 3], [W1, B2, -0.75, 2, Nut, 3], [W1, C3, 1, 3, null, 3]]}
  - about: Trimmed trailing spaces
    before: DELETE FROM stock
    input: {text: "00W1\n10A1  001250+01Schräge\n10B2  000075-02Nut\n10C3  000100 03\n9900300001275\n"}
    counts: {written: 3}
    rows: {stock: [[W1, A1, 12.5, 1, Schräge, 3], [W1, B2, -0.75, 2, Nut, 3], [W1, C3, 1, 3, null, 3]]}
  - about: A byte order mark, and no final line end
    before: DELETE FROM stock
    input: {text: "\uFEFF00W1  \n10A1  001250+01Schräge \n10B2  000075-02Nut     \n10C3  000100 03        \n9900300001275"}
    counts: {written: 3}
    rows: {stock: [[W1, A1, 12.5, 1, Schräge, 3], [W1, B2, -0.75, 2, Nut, 3], [W1, C3, 1, 3, null, 3]]}
  - about: Compressed
    before: DELETE FROM stock
    input: {text: "00W1  \n10A1  001250+01Schräge \n10B2  000075-02Nut     \n10C3  000100 03        \n9900300001275\n", gzip: true}
    counts: {written: 3}
    rows: {stock: [[W1, A1, 12.5, 1, Schräge, 3], [W1, B2, -0.75, 2, Nut, 3], [W1, C3, 1, 3, null, 3]]}
