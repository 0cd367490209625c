version: 1
name: patterns
source:
  channel: {transport: file, connection: inbox}
  format: csv
  delimiter: ";"
  decimal: comma
steps:
  - filter: {field: text, is: not_matches, value: '^test\b', ignore_case: true}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /r}
    when: {field: code, is: matches, value: '^\p{Lu}{2}\d+$'}
    fields:
      - {to: json.invoice, value: {op: extract, args: [text, {constant: 'INV-(\d+)'}]}}
      - {to: json.last, value: {op: extract, args: [text, {constant: '(\d+,\d\d) EUR'}, -1]}, type: decimal}
