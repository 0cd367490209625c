version: 1
name: join
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - name: lines
    lookup:
      request: {connection: other, path: "/orders/{id}", params: {id: id}, records: "data[]", paging: {style: cursor, next: next}}
      on_several: all
targets:
  - name: api
    connection: api
    http: {method: POST, path: /a}
    fields:
      - {to: json.id, value: id}
      - {to: "json.items[]", value: "$lines[].item"}
