about: The members of a group are sorted with their looked-up and computed fields, and a missing column still fails the input.
databases: [sqlite]
setup: |
  CREATE TABLE articles (sku text PRIMARY KEY, name text);
  INSERT INTO articles VALUES ('A', 'Axe'), ('B', 'Bolt')
runs:
  - input: "order;sku;price;note\n1;A;10,5;x\n1;B;9;\n"
    counts: {written: 2}
    requests:
      - POST /r {"order":"1","lines":[{"name":"Bolt","price":9,"remark":null},{"name":"Axe","price":10.5,"remark":"X"}]}
  - input: "order;sku;cost;note\n1;A;10,5;x\n"
    error: price
