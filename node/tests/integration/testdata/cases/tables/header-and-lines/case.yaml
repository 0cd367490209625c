about: An invoice replaces its lines, and an invalid line leaves both tables unchanged.
setup: |
  CREATE TABLE invoices (id varchar(8) PRIMARY KEY, currency text);
  CREATE TABLE items (invoice varchar(8) REFERENCES invoices (id), sku text, qty integer CHECK (qty > 0))
runs:
  - &first
    input: <invoice no="R1" currency="EUR"><line><sku>A</sku><qty>1</qty></line><line><sku>B</sku><qty>2</qty></line></invoice>
    counts: {written: 1}
    rows:
      invoices: [[R1, EUR]]
      items: [[R1, A, 1], [R1, B, 2]]
  - *first
  - input: <invoice no="R1" currency="CHF"><line><sku>C</sku><qty>3</qty></line></invoice>
    counts: {written: 1}
    rows:
      invoices: [[R1, CHF]]
      items: [[R1, C, 3]]
  - input: <invoice no="R1" currency="USD"><line><sku>D</sku><qty>0</qty></line></invoice>
    error: qty
