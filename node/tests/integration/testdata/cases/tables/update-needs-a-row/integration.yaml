version: 1
name: bins
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: bins
    connection: db
    sql: {driver: postgres, table: bins, mode: update, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: qty, value: qty, type: integer}
