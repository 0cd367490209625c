version: 1
name: accounts
source:
  job: {}
  query: {connection: db, sql: 'SELECT id, company, person, age FROM leads WHERE crm IS NULL ORDER BY id'}
targets:
  - name: account
    connection: api
    http: {method: POST, path: /accounts, error_response: reject}
    response: account
    fields: [{to: json.name, value: company}]
  - name: contact
    connection: api
    http: {method: POST, path: '/accounts/{account}/contacts', error_response: reject}
    fields:
      - {to: params.account, value: $account.id}
      - {to: json.name, value: person}
      - {to: json.age, value: age, type: integer}
  - name: mark
    connection: db
    sql: {driver: sqlite, table: leads, mode: update, key: id}
    fields: [{to: id, value: id, type: integer}, {to: crm, value: $account.id, retain: true}]
