about: The catalog of MySQL shows no index of a view, so the written keys are counted before the commit.
databases: [mariadb]
setup: |
  CREATE TABLE items (code varchar(8), amount integer);
  CREATE VIEW stock AS SELECT code AS sku, amount AS qty FROM items;
  INSERT INTO items VALUES ('A', 1)
runs:
  - input: "sku;qty\nB;1\nA;2\n"
    error: stock would have several rows with the same key sku
  - before: ALTER TABLE items ADD UNIQUE (code)
    input: "sku;qty\nB;3\nA;4\n"
    counts: {written: 2}
    rows:
      items: [[A, 4], [B, 3]]
      stock: [[A, 4], [B, 3]]
