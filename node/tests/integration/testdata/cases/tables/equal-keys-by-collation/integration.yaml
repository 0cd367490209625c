version: 1
name: retain
source:
  channel: {transport: file, connection: inbox}
  format: json
  fields: [{path: id}, {path: email, optional: true}, {path: city, optional: true}]
targets:
  - name: people
    connection: db
    sql: {driver: postgres, table: people, mode: upsert, key: [id]}
    fields:
      - {to: id, value: {from: id}, exact: true}
      - {to: email, value: {from: email}, required: true, retain: true}
      - {to: city, value: {from: city}, retain: true}
