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
  - name: contact
    connection: api
    http: {method: POST, path: '/accounts/{account}/contacts', error_response: reject}
    fields:
      - {to: params.account, value: $account.id}
      - {to: json.name, value: person}
      - {to: json.age, value: age, type: integer}
  - {name: mail, connection: mail, mail: {to: '{person}', cc: '{$account.number}@example.com', subject: 'Account {$account.id}'}}
