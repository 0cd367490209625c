version: 1
name: download
source:
  job: {}
  request: {connection: api, path: /export.csv}
  format: csv
  decimal: point
  fields: [{path: sku}, {path: price, type: decimal}]
on_invalid: fail
targets:
  - name: file
    connection: out
    file: {name: 'download-{$meta.run}.jsonl', format: jsonl}
    fields:
      - {to: sku, value: sku}
      - {to: price, value: price, type: decimal}
      - {to: file, value: $meta.file}
