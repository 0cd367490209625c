version: 1
name: split
source:
  channel: {transport: imap, connection: mailbox}
  attachments: '*.csv'
  format: csv
  fields: [{path: shop}, {path: sku}]
steps:
  - group: {by: [shop]}
targets:
  - name: mail
    connection: mail
    each: $rows[]
    mail:
      to: ['{$meta.sender}']
      subject: Orders
      attachment: {name: '{$meta.stem}-{shop}.xlsx', format: xlsx, per: record}
    fields:
      - {to: sku, value: {from: '$rows[].sku'}}
