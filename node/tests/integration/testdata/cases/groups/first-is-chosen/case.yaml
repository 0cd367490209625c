about: The total first accepts differing records, and has the first value that is not empty, in the notation of the source.
setup: CREATE TABLE orders (id varchar(9) PRIMARY KEY, depot varchar(20), fee numeric(8,2))
runs:
  - input: "order;depot;fee\n1;North;\n1;South;2,50\n1;West;3,75\n"
    counts: {written: 3}
    rows: {orders: [["1", North, 2.5]]}
