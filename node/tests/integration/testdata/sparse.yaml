version: 1
name: sparse
source:
  channel: {transport: file, connection: inbox, file: {pattern: '*.csv', settle: 0s, every: 100ms}}
  format: csv
  decimal: point
targets:
  - name: table
    connection: db
    sql: {driver: postgres, table: contacts, mode: upsert, key: [id], on_empty: retain}
    fields:
      - {to: id, value: id, declared: varchar(20)}
      - {to: name, value: name, declared: varchar(60)}
      - {to: street, value: street, declared: varchar(60)}
      - {to: street2, value: street2, declared: varchar(60)}
      - {to: postcode, value: postcode, declared: varchar(60)}
      - {to: city, value: city, declared: varchar(60)}
      - {to: phone, value: phone, declared: varchar(60)}
      - {to: mobile, value: mobile, declared: varchar(60)}
      - {to: fax, value: fax, declared: varchar(60)}
      - {to: mail, value: mail, declared: varchar(60)}
      - {to: vat, value: vat, declared: varchar(60)}
      - {to: terms, value: terms, type: integer, declared: integer}
      - {to: credit, value: credit, type: decimal, declared: 'numeric(10,2)'}
      - {to: discount, value: discount, type: decimal, declared: 'numeric(10,2)'}
      - {to: since, value: since, type: date, declared: date}
