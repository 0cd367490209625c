version: 1
name: example
on_invalid: reject
source:
  job: {}
  query: {connection: source, sql: "SELECT sku, qty FROM stock ORDER BY qty"}
targets:
  - name: report
    connection: out
    file: {name: stock.csv, format: csv}
    fields: [{to: sku, value: sku, required: true}, {to: qty, value: qty}]
