version: 1
name: example
source:
  channel: {transport: imap, connection: mailbox}
  format: csv
  attachments: "*.csv"
steps:
  - filter: {field: $meta.sender, is: equal, value: orders@example.org}
targets:
  - {name: api, connection: api, http: {method: POST}, fields: [{to: json.sku, value: sku}]}
