about: The rows of a query are sorted for each element of a list, and a target gets one result for each of them.
setup:
  - CREATE TABLE bins (sku varchar(10), bin varchar(10), qty integer)
  - INSERT INTO bins VALUES ('A', 'x', 10), ('A', 'y', 9), ('A', 'z', 10), ('B', 'w', 1)
runs:
  - input: '{"lines": [{"sku": "A"}, {"sku": "B"}]}'
    counts: {written: 1}
    requests: ['POST /a {"sku":"A","bin":"y"}', 'POST /a {"sku":"A","bin":"z"}', 'POST /a {"sku":"A","bin":"x"}', 'POST /a {"sku":"B","bin":"w"}']
