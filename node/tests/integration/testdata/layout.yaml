version: 1
name: layout
source:
  channel: {transport: file, connection: inbox, file: {pattern: '*.csv', settle: 0s, every: 100ms}}
  format: fixed
  records: item[]
  layout:
    - {name: head, starts: "00", once: true, columns: [{name: site, width: 4}, {name: day, width: 8}]}
    - name: item
      starts: "10"
      columns:
        - {name: sku, width: 12}
        - {name: name, width: 50}
        - {name: qty, width: 7, decimals: 0}
        - {name: price, width: 12, decimals: 2, sign: trailing}
        - {name: day, width: 8}
        - {name: status, width: 8}
    - {name: end, starts: "99", once: true, columns: [{name: lines, width: 9, total: {op: count, from: item}}, {name: price, width: 15, total: {op: sum, from: item.price}}]}
steps:
  - filter: {field: qty, is: equal, value: "7", type: text}
targets:
  - name: file
    connection: out
    file: {name: 'result-{$meta.run}', format: csv, for: program}
    fields: [{to: sku, value: sku}, {to: name, value: name}, {to: price, value: price, type: decimal}]
