about: If two names turn out to be equal in a run, the first file remains, also after a resend. A later run can replace it.
runs:
  - input: {name: South.csv, text: "region,sku\nNorth,A\nSouth,B\n"}
    error: another record or target of this run has the file name south.csv
    files: {South.csv: "sku\nA\n"}
  - action: resend
    state: refused
    error: another record or target of this run has the file name south.csv
  - input: {name: monday.csv, text: "region,sku\nNorth,C\nSouth,D\n"}
    counts: {written: 2}
    files: {monday.csv: "sku\nC\n", south.csv: "sku\nD\n"}
  - input: {name: tuesday.csv, text: "region,sku\nSouth,E\n"}
    counts: {written: 1}
    files: {south.csv: "sku\nE\n"}
