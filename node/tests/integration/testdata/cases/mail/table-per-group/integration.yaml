version: 1
name: owners
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - group: {by: [owner], totals: [{name: count, op: count}]}
targets:
  - name: mail
    connection: mail
    each: $rows[]
    mail: {to: ['{owner}'], subject: '{$count} tasks', text: 'Hello <b>{owner}', table: {per: record, footer: 'R&D'}}
    fields:
      - {to: <task>, value: '$rows[].task'}
      - {to: hours, value: '$rows[].hours', type: decimal}
