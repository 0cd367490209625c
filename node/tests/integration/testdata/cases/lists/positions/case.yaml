about: $index is the position in the element's own list, in steps, lookups, functions and targets, also after a condition or a response.
databases: [sqlite]
setup: |
  CREATE TABLE slots (place integer PRIMARY KEY, name text);
  INSERT INTO slots VALUES (1, 'a'), (2, 'b'), (3, 'c')
runs:
  - input: |
      {"lines":[{"sku":"A","tags":["p","q"]},{"sku":"X","tags":[]},{"sku":"A","tags":["p"]}]}
    replies: [{request: POST /r, body: '{"id": "n1"}'}, {request: POST /r, body: '{"id": "n3"}'}]
    counts: {written: 1}
    requests:
      - POST /r {"place":1,"of":3,"slot":"a","tags":["1:p","2:q"],"all":"1c,2b,3a"}
      - POST /r {"place":3,"of":3,"slot":"c","tags":["1:p"],"all":"1c,2b,3a"}
      - POST other:/later {"place":1,"id":"n1"}
      - POST other:/later {"place":3,"id":"n3"}
