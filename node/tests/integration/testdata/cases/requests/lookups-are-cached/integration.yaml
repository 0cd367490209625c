version: 1
name: enrich
source:
  channel: {async: true}
  format: json
  fields: [{path: customer}, {path: 'lines[].sku'}]
steps:
  - name: customer
    lookup:
      request: {connection: api, path: '/customers/{id}', params: {id: {from: customer}}}
      fields: [{path: name}]
      on_missing: skip
  - name: best
    each: lines[]
    lookup:
      query: {connection: db, sql: 'SELECT price FROM prices WHERE sku = :sku ORDER BY price', params: {sku: {from: 'lines[].sku'}}}
      fields: [{path: price, type: integer}]
      on_missing: empty
      on_several: first
targets:
  - name: file
    connection: out
    each: lines[]
    file: {name: enriched.csv, format: csv}
    fields:
      - {to: name, value: {from: $customer.name}}
      - {to: price, value: {from: 'lines[].$best.price'}, type: integer}
