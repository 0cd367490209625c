about: The totals of a header and a trailer cover the lines that were written. A value that does not fit is rejected, and never cut.
runs:
  - input:
      name: a.csv
      text: |
        Name,Weight,Day
        "O""Neil",12.5,2027-03-01
        Washer M12,1,2027-03-01
        Nut,-0.25,
        Bolt,0.0005,2027-03-01
        Rail,1000,2027-03-01
        "Pi
        pe",1,2027-03-01
        Müller,1,2027-03-01
        Shim,,2027-03-02
        Pin,0,2027-03-02
    counts: {written: 3, rejected: 6}
    rejections:
      - {line: 3, reason: 'item.label: "Washer M12" needs 10 positions, but its column has 8'}
      - {line: 5, reason: "more than the column's 3 decimal places"}
      - {line: 6, reason: needs 7 positions}
      - {line: 7, reason: line break}
      - {line: 9, reason: "set the file's charset"}
      - {line: 10, reason: "item.kg is empty, but a total adds it"}
    files:
      a.txt: "00W1  005\r\n10O\"Neil   01250020270301\r\n10Nut      -00250        \r\n10Pin      00000020270302\r\n99012250+\r\n"
  - about: A total that overflows fails the run
    input: {name: b.csv, text: "Name,Weight,Day\nA,999.5,\nB,999.5,\n"}
    error: [end.kg, needs 8 positions]
