version: 1
name: states
source:
  job: {}
  query: {connection: db, sql: 'SELECT id, amount FROM news WHERE id IN (SELECT id FROM orders)'}
targets:
  - name: orders
    connection: db
    sql: {driver: postgres, table: orders, mode: update, key: id}
    fields:
      - {to: id, value: id, type: integer}
      - {to: amount, value: amount, type: integer}
      - {to: sent, value: 1, type: integer}
