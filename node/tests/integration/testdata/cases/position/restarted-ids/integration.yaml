version: 1
name: restarted-ids
source:
  job: {}
  query: {connection: source, sql: "SELECT id FROM orders WHERE id >= :since ORDER BY id", params: {since: $meta.position}}
  position: {field: id, type: integer}
targets:
  - name: log
    connection: db
    sql: {driver: sqlite, table: log, mode: insert}
    fields: [{to: id, value: id, type: integer}]
