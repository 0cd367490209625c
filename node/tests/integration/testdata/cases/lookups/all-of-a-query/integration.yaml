version: 1
name: join
source:
  channel: {transport: file, connection: inbox}
  format: json
steps:
  - name: bins
    each: lines[]
    lookup:
      query: {connection: db, sql: "SELECT bin, qty FROM bins WHERE sku = :sku ORDER BY bin DESC", params: {sku: "lines[].sku"}}
      fields: [{path: bin}, {path: qty, type: integer}]
      on_several: all
      sort: [{field: "lines[].$bins[].qty"}]
targets:
  - name: api
    connection: api
    each: lines[].$bins[]
    http: {method: POST, path: /a}
    fields:
      - {to: json.sku, value: "lines[].sku"}
      - {to: json.bin, value: "lines[].$bins[].bin"}
