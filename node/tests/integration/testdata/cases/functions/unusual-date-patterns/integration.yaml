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
      - {to: json.clock, value: {template: "{at|h:mm a}"}}
      - {to: json.minute, value: {template: "{at|mm}"}}
      - {to: json.late, value: at, type: datetime, write: "HH:mm MM/dd/yyyy"}
