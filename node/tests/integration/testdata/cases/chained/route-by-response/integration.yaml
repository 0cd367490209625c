version: 1
name: accounts
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: account
    connection: api
    http: {method: POST, path: /accounts, error_response: reject}
    response: account
    fields: [{to: json.name, value: company}]
  - {name: all, connection: out, file: {name: all.csv, format: csv, for: program}, fields: [{to: company, value: company}]}
  - name: contact
    when: {field: $account.number, is: equal, value: N1}
    connection: api
    http: {method: POST, path: '/accounts/{account}/contacts', error_response: reject}
    fields:
      - {to: params.account, value: $account.id}
      - {to: json.name, value: person}
      - {to: json.age, value: age, type: integer}
  - {name: rest, otherwise: true, connection: out, file: {name: '{$account.number}.json', format: json, per: record}, unchanged: true}
