version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: north
    connection: out
    when: {field: region, is: equal, value: North}
    file: {name: "{id}.json", format: json, per: record, if_exists: replace}
    fields: [{to: sku, value: sku}]
  - name: south
    connection: out
    when: {field: region, is: equal, value: South}
    file: {name: "{id}.json", format: json, per: record, if_exists: replace}
    fields: [{to: sku, value: sku}]
