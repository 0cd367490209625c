about: The type citext ignores case, but not accents.
databases: [postgres]
setup:
  - CREATE EXTENSION IF NOT EXISTS citext
  - CREATE TABLE people (shop varchar(9), name citext, n integer, PRIMARY KEY (shop, name))
runs:
  - input: "shop,name,n\na,Muller,1\na,MULLER,2\na,Müller,3\n"
    counts: {written: 2, rejected: 1}
    rejections: [{line: 3, reason: would overwrite its row}]
    rows: {people: [[a, Muller, 1], [a, Müller, 3]]}
