version: 1
name: readers
source:
  channel: {transport: file, connection: inbox, file: {settle: 0s, every: 100ms}}
  format: csv
  on_empty: fail
steps:
  - filter: {field: $meta.stem, is: starts_with, value: TEXT, ignore_case: true}
targets:
  - {name: program, connection: out, file: {name: 'program-{$meta.stem}.csv', format: csv, for: program, header: false, line_end: crlf}, fields: [{to: v, value: v}]}
  - {name: sheet, connection: out, file: {name: 'sheet-{$meta.stem}.csv', format: csv, for: spreadsheet, delimiter: ;}, fields: [{to: =v, value: v}]}
