about: Subtotals within totals follow the groups of a list. A line without fields only orders those under it.
runs:
  - input: "region,family,sku,sales\nNorth,Tools,007,1.5\nSouth,Tools,=1+1,4\nNorth,Paint,P,2\nNorth,Tools,T,3.25\n"
    counts: {written: 4}
    files:
      sales.xlsx: |
        # Sheet1
        "Article","Sales"
        "P"
        "Paint",2
        "007"
        "T"
        "Tools",4.75
        "North",6.75
        "=1+1"
        "Tools",4
        "South",4
