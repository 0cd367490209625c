version: 1
name: stock
source:
  channel: {transport: http}
  decimal: comma
targets:
  - name: stock
    connection: db
    sql: {driver: postgres, table: stock, mode: upsert, key: sku}
    each: lines[]
    when: {field: 'lines[].sku', is: not_equal, value: freight}
    fields:
      - {to: sku, value: 'lines[].sku'}
      - {to: qty, value: 'lines[].qty', type: decimal}
