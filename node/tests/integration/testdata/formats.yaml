version: 1
name: formats
source:
  channel: {transport: file, connection: inbox, file: {pattern: '*.csv', settle: 0s, every: 100ms}}
  format: csv
  decimal: point
steps:
  - filter: {field: status, is: not_equal, value: deleted}
  - {name: worth, compute: {op: multiply, args: [qty, price]}}
targets:
  - name: file
    connection: out
    file: {name: 'result-{$meta.run}', format: csv, for: program}
    fields:
      - {to: sku, value: sku}
      - {to: name, value: name}
      - {to: qty, value: qty, type: integer}
      - {to: price, value: price, type: decimal}
      - {to: day, value: day, type: date}
      - {to: worth, value: $worth, type: decimal}
