about: A trigger that fills an empty column of new rows does not change stored ones.
databases: [postgres, mariadb]
setup:
  - CREATE TABLE items (sku varchar(8) PRIMARY KEY, note varchar(20))
  - postgres: CREATE FUNCTION fill() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.note := COALESCE(NEW.note, 'filled'); RETURN NEW; END $$
  - postgres: CREATE TRIGGER fill BEFORE INSERT ON items FOR EACH ROW EXECUTE FUNCTION fill()
    mariadb: CREATE TRIGGER fill BEFORE INSERT ON items FOR EACH ROW SET NEW.note = COALESCE(NEW.note, 'filled')
  - INSERT INTO items VALUES ('A1', 'stored')
runs:
  - input: ["sku;note\n", {text: "A{n};\n", repeat: 100}]
    counts: {written: 100}
    rows:
      SELECT note, COUNT(*) FROM items GROUP BY note: [[stored, 1], [filled, 99]]
