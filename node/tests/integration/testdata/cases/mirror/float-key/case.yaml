about: The keys 0.7 and 1.1 equal no value of a FLOAT column, and their rows remain.
databases: [mariadb, mysql]
setup: CREATE TABLE sizes (size float PRIMARY KEY)
runs:
  - input: "size;name\n0.5;a\n0.7;b\n1.0;c\n1.1;d\n"
    counts: {written: 4}
    not_removed: unmatched_key
    rows: {"SELECT ROUND(size * 10) FROM sizes": [[5], [7], [10], [11]]}
  - input: "size;name\n0.5;a\n0.7;b\n1.0;c\n1.1;d\n"
    counts: {written: 4}
    not_removed: unmatched_key
    todo: not_removed
