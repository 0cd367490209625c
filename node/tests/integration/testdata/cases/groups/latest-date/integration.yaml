version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: csv
  date_format: dd.MM.yyyy
  fields: [order, day, {path: at, type: datetime, read: auto}]
steps:
  - group:
      by: [order]
      totals: [{name: from, op: min, from: day}, {name: until, op: max, from: day}, {name: at, op: max, from: at}]
targets:
  - name: api
    connection: api
    http: {method: POST}
    fields:
      - {to: json.from, value: $from, type: date}
      - {to: json.until, value: $until, type: date}
      - {to: json.at, value: $at, type: datetime}
