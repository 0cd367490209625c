about: Each group has a workbook with the sheets of two targets.
runs:
  - input: "region,sku,sales\nNorth,A,1\nSouth,B,4\nNorth,C,2\n"
    counts: {written: 3}
    files:
      North.xlsx: "# Sum\n\"Sum\"\n3\n# Rows\n\"Article\"\n\"A\"\n\"C\"\n"
      South.xlsx: "# Sum\n\"Sum\"\n4\n# Rows\n\"Article\"\n\"B\"\n"
