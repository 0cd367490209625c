version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
  fields: [id, {path: a, optional: true}]
steps:
  - changed: {key: id}
targets:
  - name: items
    connection: db
    sql: {driver: postgres, table: items, mode: upsert, key: id}
    fields:
      - {to: id, value: id}
      - {to: a, value: a}
