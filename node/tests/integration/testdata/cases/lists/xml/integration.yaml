version: 1
name: lists
source:
  channel: {transport: file, connection: inbox}
  format: xml
  records: "orders.order[]"
steps:
  - name: note
    list: {from: "note[]", where: {field: "note[].@kind", is: equal, value: gift}, pick: only, on_missing: empty}
  - name: tags
    list: {from: "tag[]", sort: [{field: "tag[]", type: text}]}
targets:
  - name: api
    connection: api
    http: {method: POST, path: /r}
    fields:
      - {to: json.id, value: "@id"}
      - {to: json.note, value: "$note.#text"}
      - {to: json.tags, value: {op: join, each: "$tags[]", args: [{constant: ","}, "$tags[].#text"]}}
