about: A step picks from all matches of a lookup, which retains the columns that are read only from the copy.
databases: [sqlite]
setup: |
  CREATE TABLE prices (sku text, least integer, price integer, PRIMARY KEY (sku, least));
  INSERT INTO prices VALUES ('A', 1, 9), ('A', 20, 8), ('A', 100, 7)
runs:
  - input: "sku;qty\nA;50\nB;1\n"
    counts: {written: 1, rejected: 1}
    rejections: [{line: 3, reason: "$prices[] has no matching element"}]
    requests: ['POST /r {"price":8,"tiers":[1,2,3]}']
