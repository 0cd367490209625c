about: A target does not replace the file that another target of the run has written through another connection.
runs:
  - input: {name: south.csv, text: "region,sku\nNorth,A\nSouth,B\n"}
    error: another record or target of this run has the file name south.csv
    files: {south.csv: "sku\nA\n"}
  - integration: both.yaml
    input: {name: south.csv, text: "region,sku\nNorth,C\nSouth,D\n"}
    error: another record or target of this run has the file name south.csv
    files: {south.csv: "sku\nC\n"}
  - input: {name: monday.csv, text: "region,sku\nNorth,E\nSouth,F\n"}
    counts: {written: 2}
    files: {monday.csv: "sku\nE\n", south.csv: "sku\nF\n"}
