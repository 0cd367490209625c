version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: north
    connection: out
    when: {field: region, is: equal, value: North}
    file: {name: "{$meta.stem}.csv", format: csv}
    fields: [{to: sku, value: sku}]
  - name: south
    connection: out2
    when: {field: region, is: equal, value: South}
    file: {name: south.csv, format: csv, if_exists: replace}
    fields: [{to: sku, value: sku}]
