about: One value with a decimal point fails the file, because 3.125 would be stored as 3125.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,3))
runs:
  - input: "sku;qty\nA;3.125\nB;2.5\nC;1.250\n"
    error: ['has "2.5" in line 3', '"3.125" in line 2 could be misread']
  - about: A typing error in such a file does not confirm the comma.
    input: "sku;qty\nA;2.375\nB;2.5\nC;0.75\nD;1,5\n"
    error: has another notation
