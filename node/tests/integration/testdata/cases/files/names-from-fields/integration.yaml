version: 1
name: names
source:
  channel: {async: true}
  format: json
  fields: [{path: id}, {path: v, type: integer}]
targets:
  - name: files
    connection: out
    file: {name: 'named/{id}.json', format: json, per: record, if_exists: replace}
    unchanged: true
