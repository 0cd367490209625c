version: 1
name: lists
source:
  channel: {transport: file, connection: inbox}
  format: jsonl
steps:
  - name: gift
    list: {from: "attributes[]", where: {field: "attributes[].name", is: equal, value: gift}, pick: only}
  - changed: {key: [id]}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /r}
    fields: [{to: json.id, value: id}, {to: json.gift, value: $gift.value}]
