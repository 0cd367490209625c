version: 1
name: example
source:
  channel: {transport: file, connection: inbox}
  format: json
steps:
  - {name: owner, lookup: {table: {connection: db, driver: sqlite, table: owners, match: {sku: sku}}}}
  - group: {by: [order]}
  - filter: {field: status, is: equal, value: open}
  - {name: label, compute: {expression: 'record.ship.city + " " + record.$rows.map((item: any) => item.sku).join("")'}}
targets:
  - name: api
    connection: api
    http: {method: PUT, path: "/teams/{team}"}
    fields: [{to: params.team, value: $owner.team}, {to: json.label, value: $label}]
