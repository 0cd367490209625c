version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: items
    connection: db
    sql: {driver: postgres, table: items, mode: upsert, key: id}
    fields:
      - {to: id, value: id}
      - {to: a, value: a, on_empty: text}
  - name: shop
    connection: api
    http: {method: POST, path: /items}
    fields:
      - {to: query.a, value: a, on_empty: null}
      - {to: json.a, value: a, on_empty: erase}
