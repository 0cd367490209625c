version: 1
name: stock
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: point
targets:
  - name: stock
    connection: db
    sql: {driver: sqlite, table: stock, mode: upsert, key: [id], on_empty: retain}
    fields:
      - {to: id, value: id}
      - {to: city, value: city}
      - {to: qty, value: qty, type: integer}
      - {to: day, value: day, type: date}
      - {to: price, value: price, type: decimal}
  - name: history
    connection: db
    sql: {driver: sqlite, table: history, mode: insert}
    fields:
      - {to: id, value: id}
      - {to: city, value: city, retain: true}
      - {to: qty, value: qty, type: integer, retain: true}
      - {to: day, value: day, type: date, retain: true}
      - {to: price, value: price, type: decimal, retain: true}
