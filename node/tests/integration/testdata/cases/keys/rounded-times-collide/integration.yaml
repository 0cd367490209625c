version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: json
targets:
  - name: readings
    connection: db
    each: values[]
    sql: {driver: sqlite, table: readings, mode: upsert, key: [device, taken]}
    fields:
      - {to: device, value: device}
      - {to: taken, value: "values[].at", type: datetime, round: 0}
      - {to: level, value: "values[].level", type: integer}
