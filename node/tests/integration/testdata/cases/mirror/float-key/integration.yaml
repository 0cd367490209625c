version: 1
name: sizes
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: sizes
    connection: db
    sql: {driver: postgres, table: sizes, mode: mirror, key: size}
    fields:
      - {to: size, value: size, type: decimal, declared: float}
