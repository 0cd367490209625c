version: 1
name: notices
source:
  channel: {async: true}
  format: json
  fields: [{path: email}, {path: item}]
targets:
  - name: mail
    connection: mail
    mail: {to: ['{email}'], subject: 'Item {item}', text: It has been shipped.}
