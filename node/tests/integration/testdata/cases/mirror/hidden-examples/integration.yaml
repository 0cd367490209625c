version: 1
name: mirror
source:
  channel: {transport: file, messages: {redact: [qty]}, connection: inbox}
  format: csv
targets:
  - name: table
    connection: db
    sql: {driver: sqlite, table: mirrored, mode: mirror, key: [sku], max_removed: 0}
    fields:
      - {to: sku, value: sku, type: integer}
      - {to: qty, value: qty, type: integer}
