version: 1
name: groupfiles
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - group: {by: [shop], totals: [{name: count, op: count}]}
targets:
  - name: file
    connection: out
    each: $rows[]
    file: {name: 'shop-{shop}-{$count}.csv', format: csv, for: program, per: record}
    fields:
      - {to: n, value: '$rows[].n', type: integer}
