version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: json
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: upsert, key: sku}
    fields:
      - {to: sku, value: sku}
      - {to: qty, value: {from: qty, read: unix_ms}, type: datetime}
