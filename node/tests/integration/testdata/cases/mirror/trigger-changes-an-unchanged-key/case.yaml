about: The row of an unchanged record remains too if its stored key differs.
setup:
  - CREATE TABLE articles (sku varchar(20) PRIMARY KEY, qty integer)
  - postgres: CREATE FUNCTION upper_sku() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.sku = upper(NEW.sku); RETURN NEW; END'
    mariadb: ALTER TABLE articles MODIFY sku varchar(20) COLLATE utf8mb4_bin
  - postgres: CREATE TRIGGER upper_sku BEFORE INSERT ON articles FOR EACH ROW EXECUTE FUNCTION upper_sku()
    mariadb: CREATE TRIGGER upper_sku BEFORE INSERT ON articles FOR EACH ROW SET NEW.sku = upper(NEW.sku)
    sqlite: |
      CREATE TRIGGER upper_sku AFTER INSERT ON articles WHEN NEW.sku <> upper(NEW.sku) BEGIN
        DELETE FROM articles WHERE sku = upper(NEW.sku);
        UPDATE articles SET sku = upper(sku) WHERE sku = NEW.sku;
      END
runs:
  - input: "sku;qty\nA-1;1\nb-2;2\nC-3;3\n"
    counts: {written: 3}
    not_removed: unmatched_key
    rows: {articles: [[A-1, 1], [B-2, 2], [C-3, 3]]}
  - input: "sku;qty\nA-1;1\nb-2;2\nC-3;3\n"
    counts: {skipped: 3}
    not_removed: unmatched_key
    todo: not_removed
