about: A file that does not prove that it is complete fails by line, and writes nothing.
databases: [sqlite]
setup: CREATE TABLE stock (site text, sku text, kg numeric(9,2), bins integer, label text, counted integer)
runs:
  - input: "00W1  \n10A1  001250+01Schräge \n10B2  000075-02Nut     \n10C3  000100 03        \n9900300001276\n"
    error: ["line 5", "end.kg is 12.76, but the sum of the lines is 12.75"]
  - input: "00W1  \n10A1  001250+01Schräge \n10B2  000075-02Nut     \n9900300001275\n"
    error: ["line 4", "end.lines is 3, but the count of the lines is 2"]
  - input: "00W1  \n10A1  001250+01Schräge \n10B2  000075-02Nut     \n10C3  000100 03        \n"
    error: ["line 4", "without its line end"]
  - input: "00W1  \n10A1  001250+01Schräge \n20B2  000075-02Nut     \n10C3  000100 03        \n9900300001275\n"
    error: ["line 3", "starts with \"20\""]
  - input: "10A1  001250+01Schräge \n10B2  000075-02Nut     \n10C3  000100 03        \n9900300001275\n"
    error: ["line 1", "head is missing"]
  - input: "00W1  \n10A1  001250+01Schräge \n10B2  000075-02Nut     \n00W2  \n10C3  000100 03        \n9900300001275\n"
    error: ["line 4", "head occurs a second time"]
  - input: "00W1  \n10A1  001250+01Schräge \n10B2  000075-02Nut     \n10C3  000100 03        \n9900300001275\n10D4  000000+00\n"
    error: ["line 6", "item follows the line end"]
  - input: "00W1  \n10A1  001250+01Schräge \n10B2  000075-02Nut     X\n10C3  000100 03        \n9900300001275\n"
    error: ["line 3", "text after its 23 positions"]
  - input: "00W1  \n10A1  001250+01Schräge \n10B2  000075-02Nut     \n10C3  000100 03        \n99003000012"
    error: ["line 5", "ends inside the number \"kg\""]
  - input: "00W1  \n10A1  001250+01Schräge \n10B2  0000x5-02Nut     \n10C3  000100 03        \n9900300001275\n"
    error: ["line 3", "\"0000x5-\", which is not a number"]
  - about: The first file of an archive is not written if the second is cut
    input: {name: a.zip, zip: {a.txt: "00W1  \n10A1  001250+01Schräge \n10B2  000075-02Nut     \n10C3  000100 03        \n9900300001275\n", b.txt: "00W2  \n"}}
    error: [b.txt, without its line end]
