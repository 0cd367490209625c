version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: csv
targets:
  - name: shop
    connection: api
    http: {method: POST, path: /items}
    response: item
    response_example: '{"fax": null, "phone": null}'
    fields:
      - {to: json.id, value: id}
  - name: items
    connection: db
    sql: {driver: postgres, table: items, mode: upsert, key: id}
    fields:
      - {to: id, value: id}
      - {to: fax, value: $item.fax}
      - {to: phone, value: $item.phone}
