version: 1
name: accounts
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps: [{group: {by: company}}]
targets:
  - name: account
    connection: api
    http: {method: POST, path: /accounts, error_response: reject}
    each: '$rows[]'
    when: {field: '$rows[].age', is: not_equal, value: '0'}
    response: account
    fields: [{to: json.name, value: {template: 'of {$rows[].person}'}}]
  - name: contact
    each: '$rows[]'
    when: {field: '$rows[].age', is: not_equal, value: '0'}
    connection: api
    http: {method: POST, path: '/accounts/{account}/contacts', error_response: reject}
    fields:
      - {to: params.account, value: '$rows[].$account.id'}
      - {to: json.name, value: '$rows[].person'}
      - {to: json.age, value: '$rows[].age', type: integer}
