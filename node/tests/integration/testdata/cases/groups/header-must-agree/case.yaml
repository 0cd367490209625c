about: A field outside the list rejects its group if the records differ in it. Spaces, notation, empty cells and unused fields do not count.
setup: CREATE TABLE orders (id varchar(9) PRIMARY KEY, depot varchar(20), fee numeric(8,2))
runs:
  - input: |
      order,depot,fee,sku
      1,North,5,A
      1,South,5,B
      2,West,5,A
      2,West,7,B
      3,East,1.0,A
      3, East ,1,B
      4,Hall,2,A
      4,,,B
      5,,,A
      5,Yard,3,B
    counts: {written: 6, rejected: 4}
    rejections:
      - {line: 3, reason: 'depot: the records of the group differ ("North" and "South")'}
      - {line: 5, reason: 'fee: the records of the group differ ("5" and "7")'}
    rows: {orders: [["3", East, 1], ["4", Hall, 2], ["5", Yard, 3]]}
  - action: resend
    line: 3
    input: '{"$rows": [{"order": "1", "depot": "North", "fee": "5", "sku": "A"}, {"order": "1", "depot": "North", "fee": "5", "sku": "B"}]}'
    rows: {orders: [["1", North, 5], ["3", East, 1], ["4", Hall, 2], ["5", Yard, 3]]}
