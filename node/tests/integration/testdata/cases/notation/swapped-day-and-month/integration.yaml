version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
  date_format: dd/MM/yyyy
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: due, value: due, type: date}
