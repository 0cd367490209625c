version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: xlsx
  fields: [sku, note, {path: place, optional: true}]
targets:
  - name: items
    connection: db
    sql: {driver: postgres, table: items, mode: upsert, key: sku, on_empty: erase}
    fields:
      - {to: sku, value: sku}
      - {to: note, value: note}
      - {to: place, value: place}
