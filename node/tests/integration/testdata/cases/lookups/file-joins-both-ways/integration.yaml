version: 1
name: join
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - name: stock
    lookup:
      file: {connection: out, name: "{$meta.stem}.stock", format: csv, match: {Article: sku}, max_wait: 0s}
      on_missing: empty
      unmatched: add
targets:
  - name: joined
    connection: out
    file: {name: "{$meta.stem}.out", format: csv, for: program, line_end: lf}
    fields:
      - {to: sku, value: {op: first, args: [sku, $stock.Article]}}
      - {to: name, value: name}
      - {to: qty, value: $stock.Qty, type: integer}
