about: A source that restarts its IDs fails the run, instead of losing its new rows. An empty one does not.
setup: CREATE TABLE log (id integer)
source_setup: CREATE TABLE orders (id integer); INSERT INTO orders VALUES (7), (5001)
runs:
  - counts: {written: 2}
    rows: {log: [[7], [5001]]}
  - source_before: DELETE FROM orders
    counts: {}
    rows: {log: [[7], [5001]]}
  - source_before: INSERT INTO orders VALUES (1), (2)
    error: [no longer has the records from 4001, reset the position]
    rows: {log: [[7], [5001]]}
