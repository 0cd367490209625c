version: 1
name: functions
source:
  channel: {transport: file, connection: inbox}
  format: csv
  date_format: dd.mm.yyyy
  fields:
    - {path: due, type: date, read: yyyy-mm-dd}
    - {path: at}
targets:
  - name: report
    connection: out
    file: {name: "report-{$meta.time|yyyyMMddhhmm}.csv", format: csv}
    fields:
      - {to: read, value: {from: at, read: "dd.MM.yyyy HH:MM"}, type: datetime}
      - {to: written, value: at, type: datetime, write: "yyyy-MM-dd hh:mm"}
      - {to: template, value: {template: "{at|HH:mm:SS}"}}
      - {to: function, value: {op: format_date, args: [at, {constant: yyyy-mm}]}}
      - {to: year, value: at, type: date, write: YYYY-MM-DD}
