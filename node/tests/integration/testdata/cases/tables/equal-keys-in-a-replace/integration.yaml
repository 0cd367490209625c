version: 1
name: replace
source:
  channel: {transport: file, connection: inbox}
  format: json
  fields: [{path: id}, {path: "emails[]"}]
targets:
  - name: people
    connection: db
    each: emails[]
    allow_empty: true
    sql: {driver: postgres, table: people, mode: replace, key: [id]}
    fields:
      - {to: id, value: id}
      - {to: email, value: "emails[]"}
