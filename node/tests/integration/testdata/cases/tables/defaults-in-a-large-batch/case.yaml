about: Rows with every combination of empty cells share statements. A new row still gets the defaults, and a stored one retains its values.
databases: [sqlite, postgres, mariadb, mysql]
setup:
  - >-
    CREATE TABLE stock (id varchar(3) PRIMARY KEY, city varchar(20) NOT NULL DEFAULT 'it''s', qty integer DEFAULT 5, day date NOT NULL DEFAULT '2020-01-01',
    price decimal(6,2) DEFAULT 1.5)
  - >-
    CREATE TABLE history (id varchar(3), city varchar(20) NOT NULL DEFAULT 'it''s', qty integer DEFAULT 5, day date NOT NULL DEFAULT '2020-01-01',
    price decimal(6,2) DEFAULT 1.5)
  - INSERT INTO stock (id) VALUES ('k00'), ('k01'), ('k04'), ('k07'), ('k08'), ('k11'), ('k12'), ('k14'), ('k16'), ('k20'), ('k24'), ('k28')
  - UPDATE stock SET city = 'old', qty = 9, day = '2019-09-09', price = 9.5
runs:
  - input: {file: input.csv}
    counts: {written: 72, repeated: 38}
    rows:
      ? SELECT SUM(CASE WHEN city = 'it''s' THEN 1 END), SUM(qty), SUM(CASE WHEN day = '2020-01-01' THEN 1 END), SUM(price) FROM history
      : [[43, 1288, 44, 1082.25]]
      stock:
        - ["k00", "c32", 32, "2019-09-09", 9.5]
        - ["k01", "c1", 33, "2019-09-09", 33.25]
        - ["k02", "c34", 2, "2020-01-01", 1.5]
        - ["k03", "c3", 3, "2020-01-01", 1.5]
        - ["k04", "c36", 36, "2027-01-09", 36.25]
        - ["k05", "it's", 37, "2027-01-10", 1.5]
        - ["k06", "c38", 6, "2027-01-11", 38.25]
        - ["k07", "c7", 7, "2027-01-12", 9.5]
        - ["k08", "it's", 5, "2019-09-09", 1.5]
        - ["k09", "c9", 41, "2020-01-01", 9.25]
        - ["k10", "c42", 5, "2020-01-01", 42.25]
        - ["k11", "c11", 11, "2019-09-09", 11.25]
        - ["k12", "c44", 44, "2027-01-17", 12.25]
        - ["k13", "c13", 5, "2020-01-01", 1.5]
        - ["k14", "c46", 14, "2027-01-19", 14.25]
        - ["k15", "it's", 5, "2027-01-20", 47.25]
        - ["k16", "it's", 64, "2020-01-01", 1.5]
        - ["k17", "c67", 67, "2027-01-11", 67.25]
        - ["k18", "it's", 18, "2020-01-01", 1.5]
        - ["k19", "c19", 19, "2020-01-01", 51.25]
        - ["k20", "c52", 52, "2027-01-25", 52.25]
        - ["k21", "c21", 53, "2027-01-26", 1.5]
        - ["k22", "c54", 22, "2027-01-27", 54.25]
        - ["k23", "c23", 23, "2020-01-01", 1.5]
        - ["k24", "c56", 56, "2019-09-09", 56.25]
        - ["k25", "it's", 57, "2020-01-01", 1.5]
        - ["k26", "c58", 26, "2020-01-01", 58.25]
        - ["k27", "c27", 27, "2020-01-01", 27.25]
        - ["k28", "it's", 5, "2020-01-01", 28.25]
        - ["k29", "c29", 61, "2027-01-06", 61.25]
        - ["k30", "c62", 5, "2027-01-07", 1.5]
        - ["k31", "c31", 31, "2027-01-08", 63.25]
        - ["k32", "c69", 68, "2020-01-01", 69.25]
        - ["k33", "c71", 71, "2027-01-16", 1.5]
