version: 1
name: dates
source:
  channel: {transport: file, connection: inbox}
  format: csv
  date_format: yyyy-dd-MM
targets:
  - name: table
    connection: db
    sql: {driver: sqlite, table: dates, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku, type: integer}
      - {to: due, value: due, type: date}
      - {to: note, value: sku}
