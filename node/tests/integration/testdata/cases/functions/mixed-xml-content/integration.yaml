version: 1
name: functions
source:
  channel: {transport: file, connection: inbox}
  format: xml
  records: items.item[]
targets:
  - name: values
    connection: api
    http: {method: POST, path: /values}
    fields:
      - {to: json.text, value: "d.#text"}
      - {to: json.notes, value: {op: count, args: ["note[].#text"]}, type: integer}
