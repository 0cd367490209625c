version: 1
name: orders
source:
  channel: {transport: file, connection: inbox, file: {pattern: '*.csv', settle: 0s, every: 100ms}}
  format: xml
  records: orders.order[]
  decimal: point
steps:
  - filter: {field: status, is: not_equal, value: deleted}
  - {name: worth, each: 'lines.line[]', compute: {op: multiply, args: ['lines.line[].qty', 'lines.line[].price']}}
targets:
  - name: file
    connection: out
    file: {name: 'result-{$meta.run}', format: csv, for: program}
    each: lines.line[]
    fields:
      - {to: order, value: '@number'}
      - {to: customer, value: customer.name}
      - {to: day, value: day, type: date}
      - {to: sku, value: 'lines.line[].sku'}
      - {to: qty, value: 'lines.line[].qty', type: integer}
      - {to: worth, value: 'lines.line[].$worth', type: decimal}
