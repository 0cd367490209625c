version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: items
    connection: db
    sql: {driver: postgres, table: items, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: name, value: name}
      - {to: qty, value: qty, type: integer}
      - {to: note, value: note}
