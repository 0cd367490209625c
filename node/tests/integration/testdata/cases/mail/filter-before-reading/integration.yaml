version: 1
name: supplier
source:
  channel: {transport: imap, connection: mailbox}
  attachments: '*.csv'
  format: csv
steps:
  - filter: {field: $meta.sender, is: ends_with, value: '@supplier.example', ignore_case: true}
targets:
  - name: mail
    connection: mail
    mail: {to: [ada@example.com], subject: 'From {$meta.sender}', table: {}}
    fields: [{to: sku, value: sku}]
