about: Every mode can create and write its table on a server that requires primary keys, also for temporary tables.
databases: [mariadb, mysql]
server: {mysql: [--sql-require-primary-key=ON], mariadb: [--innodb-force-primary-key=ON]}
runs:
  - input: '[{"sku": "A", "qty": 1, "bins": [{"qty": 1}, {"qty": 2}]}, {"sku": "B", "qty": 2, "bins": [{"qty": 3}]}]'
    counts: {written: 2}
    rows:
      inserted: [[A, 1], [B, 2]]
      upserted: [[A, 1], [B, 2]]
      mirrored: [[A, 1], [B, 2]]
      texts: [[A, 1], [B, 2]]
      SELECT sku, qty FROM replaced: [[A, 1], [A, 2], [B, 3]]
  - input: '[{"sku": "A", "qty": 5, "bins": [{"qty": 4}]}]'
    counts: {written: 1, removed: 2}
    rows:
      inserted: [[A, 1], [B, 2], [A, 5]]
      upserted: [[A, 5], [B, 2]]
      mirrored: [[A, 5]]
      texts: [[A, 5]]
      SELECT sku, qty FROM replaced: [[A, 4], [B, 3]]
