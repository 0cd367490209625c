version: 1
name: functions
source:
  channel: {transport: file, connection: inbox}
  format: json
targets:
  - name: values
    connection: api
    http: {method: POST, path: /values}
    fields:
      - {to: json.url, value: "image.#text"}
