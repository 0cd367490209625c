version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
  fields: [id, {path: a, optional: true}]
targets:
  - name: events
    connection: db
    sql: {driver: postgres, table: events, mode: insert}
    fields:
      - {to: id, value: id}
      - {to: plain, value: a}
      - {to: preset, value: a, retain: true}
