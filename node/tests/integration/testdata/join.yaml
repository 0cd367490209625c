version: 1
name: join
source:
  channel: {transport: file, connection: inbox, file: {pattern: '*.csv', settle: 0s, every: 100ms}}
  format: csv
  decimal: point
steps:
  - name: stock
    lookup:
      file: {connection: join, name: stock.txt, format: csv, match: {Article: sku}}
      on_missing: empty
      unmatched: add
targets:
  - name: file
    connection: out
    file: {name: 'result-{$meta.run}', format: csv, for: program}
    fields:
      - {to: sku, value: {op: first, args: [sku, $stock.Article]}}
      - {to: name, value: name}
      - {to: price, value: price, type: decimal}
      - {to: bin, value: $stock.Bin}
      - {to: stock, value: $stock.Quantity, type: integer}
