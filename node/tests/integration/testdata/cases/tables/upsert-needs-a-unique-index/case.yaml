about: MySQL accepts an upsert without a unique index on its key, and would add rows. The run fails before it writes.
databases: [mariadb]
setup: CREATE TABLE stock (id integer AUTO_INCREMENT PRIMARY KEY, SKU text, qty integer, INDEX (sku(8)))
runs:
  - input: "sku;qty\nA;1\n"
    error: [the table stock has no unique index on the key sku, 'ALTER TABLE `stock` ADD UNIQUE (`sku`(760))']
  - about: An index on more columns does not find the row.
    before: ALTER TABLE stock ADD UNIQUE (sku(8), qty)
    input: "sku;qty\nA;2\n"
    error: no unique index on the key sku
  - integration: mirror.yaml
    input: "sku;qty\nA;3\n"
    error: no unique index on the key sku
  - about: The suggested index, which is on a prefix, suffices.
    before: ALTER TABLE `stock` ADD UNIQUE (`sku`(760))
    input: "sku;qty\nA;4\n"
    counts: {written: 1}
    rows:
      SELECT sku, qty FROM stock: [[A, 4]]
  - input: "sku;qty\nA;5\n"
    counts: {written: 1}
    rows:
      SELECT sku, qty FROM stock: [[A, 5]]
