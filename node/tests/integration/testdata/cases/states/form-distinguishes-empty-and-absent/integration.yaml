version: 1
name: states
source:
  channel: {path: /contact}
  format: form
  fields: [id, {path: a, optional: true}, {path: b, optional: true}]
targets:
  - name: items
    connection: db
    sql: {driver: postgres, table: items, mode: upsert, key: id, on_empty: erase}
    fields:
      - {to: id, value: id}
      - {to: a, value: a}
      - {to: b, value: b}
