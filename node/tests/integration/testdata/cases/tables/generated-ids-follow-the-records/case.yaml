about: Rows with different empty cells get their generated IDs in the order of the records, in a small and in a large batch.
databases: [sqlite, postgres, mariadb, mysql]
setup:
  - sqlite: CREATE TABLE stock (id integer PRIMARY KEY, sku integer UNIQUE, city varchar(9) DEFAULT 'none', shelf varchar(9) DEFAULT (lower('A')))
    postgres: CREATE TABLE stock (id serial PRIMARY KEY, sku integer UNIQUE, city varchar(9) DEFAULT 'none', shelf varchar(9) DEFAULT (lower('A')))
    default: CREATE TABLE stock (id integer AUTO_INCREMENT PRIMARY KEY, sku integer UNIQUE, city varchar(9) DEFAULT 'none', shelf varchar(9) DEFAULT (lower('A')))
runs:
  - input: "sku,city,shelf\n1,Bonn,b\n2,,b\n3,Bonn,b\n4,Bonn,\n5,,b\n6,Bonn,b\n"
    counts: {written: 6}
    rows:
      SELECT sku, city, shelf FROM stock ORDER BY id: [[1, Bonn, b], [2, none, b], [3, Bonn, b], [4, Bonn, a], [5, none, b], [6, Bonn, b]]
  - input:
      - "sku,city,shelf\n"
      - {text: "{n}1,Bonn,b\n{n}2,,b\n{n}3,Bonn,\n", repeat: 100}
    counts: {written: 300}
    rows:
      SELECT count(*) FROM stock: [[306]]
      SELECT count(*) FROM stock a JOIN stock b ON a.id < b.id AND a.sku > b.sku: [[0]]
