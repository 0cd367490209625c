version: 1
name: fees
source:
  channel: {transport: file, connection: inbox}
  format: xlsx
  decimal: comma
  date_format: dd.MM.yyyy
  fields: [{path: id}, {path: due, type: date}, {path: fee, type: decimal}]
targets:
  - name: fees
    connection: db
    sql: {driver: postgres, table: fees, mode: insert}
    fields:
      - {to: id, value: {from: id}}
      - {to: due, value: {from: due}, type: date, declared: date}
      - {to: fee, value: {from: fee}, type: decimal, declared: money}
