version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: hl7
targets:
  - name: patients
    connection: db
    sql: {driver: postgres, table: patients, mode: upsert, key: id, on_empty: retain}
    fields:
      - {to: id, value: PID-3.1}
      - {to: name, value: PID-5.1}
      - {to: phone, value: PID-13.1}
      - {to: died, value: PID-29, type: date}
