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
    sql: {driver: postgres, table: people, mode: replace, key: [id]}
    fields:
      - {to: id, value: id, exact: true}
      - {to: email, value: "emails[]"}
