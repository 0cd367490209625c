about: Each region has a sheet with a subtotal below each family. Text stays text, and an invalid sheet name rejects its group.
runs:
  - input: "region,family,sku,sales\nNorth,Tools,007,1.5\nSouth,Tools,=1+1,4\nNorth,Paint,P,2\nNorth,Tools,T,3.25\nEast/West,Tools,X,1\n"
    counts: {written: 4, rejected: 1}
    rejections: [{line: 6, reason: cannot be the name of a sheet}]
    files:
      sales.xlsx: |
        # North
        "Article","Sales"
        "007",1.5
        "T",3.25
        "Tools",4.75
        "P",2
        "Paint",2
        # South
        "Article","Sales"
        "=1+1",4
        "Tools",4
