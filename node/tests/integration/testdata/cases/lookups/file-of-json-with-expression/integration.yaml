version: 1
name: join
source:
  channel: {transport: file, connection: inbox}
  format: json
steps:
  - {name: site, compute: {op: upper, args: [$meta.stem]}}
  - name: stock
    lookup:
      file: {connection: out, name: "{$site}.json", format: json, match: {id.no: article.no, day: day}, max_wait: 0s, records: "items[]"}
      on_missing: empty
      unmatched: add
      fields: [{path: day, type: date, read: dd.MM.yyyy}]
targets:
  - name: api
    connection: api
    http: {method: POST, path: /a}
    fields:
      - {to: json.no, value: article.no}
      - {to: json.twice, value: {expression: "record.$stock.qty * 2"}, type: integer}
