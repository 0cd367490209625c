version: 1
name: join
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - name: lines
    lookup:
      table: {connection: db, driver: sqlite, table: items, match: {order_id: id}}
      on_several: all
      fields: [{path: item}]
targets:
  - name: api
    connection: api
    http: {method: POST, path: /a}
    fields:
      - {to: json.id, value: id}
      - {to: "json.items[]", value: "$lines[].item"}
