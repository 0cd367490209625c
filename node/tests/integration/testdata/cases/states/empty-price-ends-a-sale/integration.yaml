version: 1
name: states
source:
  channel: {transport: file, connection: inbox}
  format: csv
steps:
  - changed: {key: sku}
targets:
  - name: shop
    connection: api
    http: {method: PATCH, path: '/items/{sku}'}
    fields:
      - {to: params.sku, value: sku}
      - {to: json.price, value: price, type: decimal}
      - {to: json.sale, value: sale, type: decimal, on_empty: null}
      - {to: json.label, value: sale, on_empty: text}
      - {to: json.note, value: sale}
      - {to: json.legacy, value: {constant: null}}
