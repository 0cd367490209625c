about: A trigger of the log marks the rows. Both orders are delivered although the API is down at first.
connections:
  api: {retries: 0}
setup:
  - CREATE TABLE orders (id integer PRIMARY KEY, item varchar(20) DEFAULT '1', done integer DEFAULT 0)
  - INSERT INTO orders (id) VALUES (1), (2)
  - CREATE TABLE log (id bigint)
  - default: CREATE TRIGGER logged AFTER INSERT ON log FOR EACH ROW BEGIN UPDATE orders SET done = 1 WHERE id = NEW.id; END
    postgres: |
      CREATE FUNCTION logged() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN UPDATE orders SET done = 1 WHERE id = NEW.id; RETURN NEW; END';
      CREATE TRIGGER logged AFTER INSERT ON log FOR EACH ROW EXECUTE FUNCTION logged()
runs:
  - replies: [{status: 503}]
    error: "503"
    requests:
      - POST /orders {"id":1}
  - action: resend
    requests:
      - POST /orders {"id":1}
      - POST /orders {"id":2}
    rows:
      SELECT id FROM orders WHERE done = 1: [[1], [2]]
      log: [[1], [2]]
