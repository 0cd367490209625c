about: Rows that share statements give the same result as single ones, with repeated keys, defaults, NOT NULL and a CHECK on empty columns.
setup: |
  CREATE TABLE items (sku varchar(8) PRIMARY KEY, name varchar(20) NOT NULL, qty integer DEFAULT 1, mail varchar(20), phone varchar(20),
    CHECK (mail IS NOT NULL OR phone IS NOT NULL))
runs:
  - input:
      - "sku;name;qty;mail;phone\n"
      - {text: "A{n};first;;m;\nA{n};second;7;;p\nB{n};only;;;p\n", repeat: 100}
    counts: {written: 300, repeated: 100}
    rows:
      SELECT name, qty, mail, phone, COUNT(*) FROM items GROUP BY name, qty, mail, phone: [[second, 7, m, p, 100], [only, 1, null, p, 100]]
      SELECT COUNT(*) FROM items: [[200]]
  - input:
      - "sku;name;qty;mail;phone\n"
      - {text: "A{n};;;;\nB{n};renamed;3;;\n", repeat: 100}
    counts: {written: 200}
    rows:
      SELECT name, qty, mail, phone, COUNT(*) FROM items GROUP BY name, qty, mail, phone: [[second, 7, m, p, 100], [renamed, 3, null, p, 100]]
