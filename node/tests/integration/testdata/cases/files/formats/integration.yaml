version: 1
name: formats
source:
  channel: {transport: file, connection: inbox}
  format: csv
  decimal: comma
  on_empty: write
  fields: [{path: text}, {path: amount, type: decimal}]
targets:
  - name: csv
    connection: out
    file: {name: '{$meta.stem}.csv', format: csv, delimiter: ';', charset: windows-1252}
    fields:
      - {to: text, value: {from: text}}
      - {to: amount, value: {from: amount}, type: decimal, quoted: true, write: comma}
  - name: json
    connection: out
    file: {name: '{$meta.stem}.json', format: json}
    fields:
      - {to: 'n', value: {from: amount}, type: decimal}
  - name: jsonl
    connection: out
    file: {name: '{$meta.stem}.jsonl', format: jsonl}
    fields:
      - {to: text, value: {from: text}}
  - name: xml
    connection: out
    file: {name: '{$meta.stem}.xml', format: xml, root: rows}
    fields:
      - {to: row.text, value: {from: text}}
  - name: unchanged
    connection: out
    file: {name: '{$meta.stem}.txt', format: csv, charset: utf-16}
    unchanged: true
