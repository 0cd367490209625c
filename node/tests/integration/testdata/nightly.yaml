version: 1
name: nightly
source:
  channel: {transport: file, connection: nightly, file: {pattern: '*.csv', settle: 0s, every: 100ms}}
  format: csv
  delimiter: ';'
  decimal: comma
  date_format: dd.MM.yyyy
  fields: [{path: sku}, {path: name}, {path: qty, type: integer}, {path: price, type: decimal}, {path: day, type: date}, {path: status}]
steps:
  - filter: {field: status, is: not_equal, value: deleted}
  - {name: worth, compute: {op: multiply, args: [qty, price]}}
targets:
  - name: table
    connection: db
    sql: {driver: postgres, table: stock, mode: upsert, key: [sku]}
    fields:
      - {to: sku, value: sku, declared: varchar(20)}
      - {to: name, value: name, declared: varchar(80)}
      - {to: qty, value: qty, type: integer, declared: integer}
      - {to: price, value: price, type: decimal, declared: 'numeric(10,2)'}
      - {to: day, value: day, type: date, declared: date}
      - {to: worth, value: $worth, type: decimal, declared: 'numeric(14,2)'}
