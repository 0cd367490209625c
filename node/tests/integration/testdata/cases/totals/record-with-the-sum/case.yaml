about: A name, or an ID, shows that a row is a record although it has the sums.
databases: [sqlite]
setup: CREATE TABLE stock (sku varchar(20) PRIMARY KEY, qty numeric(12,7))
runs:
  - input: "sku,qty\nAral,1\nShell,2\nTotal Energies,3\n"
    counts: {written: 3}
    rows:
      stock: [[Aral, 1], [Shell, 2], [Total Energies, 3]]
  - before: DELETE FROM stock
    input: "sku,name,qty,lon\n1001672,Kota Raya,3.1454957,101.698\n1001680,Total,3.146,101.698695\n"
    counts: {written: 2}
    rows:
      stock: [["1001672", 3.1454957], ["1001680", 3.146]]
