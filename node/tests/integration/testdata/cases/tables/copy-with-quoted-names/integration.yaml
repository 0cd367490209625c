version: 1
name: copy
source:
  job: {}
  query: {connection: db, sql: 'SELECT id, name FROM parts WHERE name <> :name ORDER BY id', params: {name: {constant: old}}}
  fields: [{path: id, type: integer}, {path: name}]
targets:
  - name: copy
    connection: db
    sql: {driver: postgres, table: 'a "b" `:c', mode: upsert, key: [id], create: true}
    fields:
      - {to: id, value: {from: id}, type: integer}
      - {to: 'name"`''); -- :id ?', value: {from: name}}
